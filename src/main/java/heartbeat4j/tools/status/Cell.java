package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.VipStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A cell of a table.
 *
 * @param colour empty for the default colour
 */
record Cell(String text, Optional<String> colour) {
  /** The cell for a group without an owner. */
  static final Cell NOBODY = coloured("nobody", StatusView.RED);

  /** The cell for a node from which no heartbeat was received. */
  static final Cell NEVER = coloured("never", StatusView.RED);

  private static final Set<Enum<?>> GOOD =
      Set.of(
          NodeStatus.ACTIVE,
          NodeStatus.PING,
          GroupStatus.RUNNING,
          HealthCheckStatus.State.PASSING,
          DatabaseStatus.State.RUNNING,
          DatabaseStatus.State.STREAMING);
  private static final Set<Enum<?>> NOTABLE =
      Set.of(
          NodeStatus.INIT,
          NodeStatus.UP,
          NodeStatus.STOPPED,
          GroupStatus.STARTING,
          GroupStatus.STOPPING,
          GroupStatus.UNKNOWN,
          GroupStatus.MAINTENANCE,
          HealthCheckStatus.State.UNKNOWN,
          HelperStatus.STARTING,
          DatabaseStatus.State.NOT_STREAMING,
          DatabaseStatus.State.STOPPED,
          DatabaseStatus.State.BUSY,
          DatabaseStatus.State.REWINDING,
          DatabaseStatus.State.COPYING,
          DatabaseStatus.State.UNKNOWN,
          DatabaseStatus.State.NO_REPORT,
          SettingKind.STANDBY,
          VipStatus.STARTING);
  private static final Set<Enum<?>> BAD =
      Set.of(
          NodeStatus.DEAD,
          GroupStatus.PARTIAL,
          GroupStatus.FAILING,
          GroupStatus.FAILED,
          GroupStatus.BLOCKED,
          DatabaseStatus.State.UNPROTECTED,
          DatabaseStatus.State.COMMITS_WAITING,
          DatabaseStatus.State.UNRESPONSIVE,
          DatabaseStatus.State.NEEDS_COPY,
          DatabaseStatus.State.RESTORED,
          DatabaseStatus.State.OFFLINE,
          HealthCheckStatus.State.FAILING);

  static Cell coloured(String text, String colour) {
    return new Cell(text, Optional.of(colour));
  }

  /** Converts each value with {@link #of}. */
  static List<Cell> row(Object... values) {
    return Stream.of(values).map(Cell::of).toList();
  }

  /** A state gets its colour, and any other value is shown as plain text. */
  static Cell of(Object value) {
    return switch (value) {
      case Cell cell -> cell;
      case OpenEnum<?> state -> new Cell(state.text(), state.constant().flatMap(Cell::colourOf));
      case Enum<?> state -> new Cell(OpenEnum.textOf(state), colourOf(state));
      default -> new Cell(Resource.shortenDatabases(value.toString()), Optional.empty());
    };
  }

  private static Optional<String> colourOf(Enum<?> state) {
    if (GOOD.contains(state)) {
      return Optional.of(StatusView.GREEN);
    }
    if (NOTABLE.contains(state)) {
      return Optional.of(StatusView.YELLOW);
    }
    return BAD.contains(state) ? Optional.of(StatusView.RED) : Optional.empty();
  }
}
