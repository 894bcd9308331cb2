package heartbeat4j.cli.status;

import heartbeat4j.core.status.GroupStatus;
import heartbeat4j.core.status.HealthCheckStatus;
import heartbeat4j.core.status.LinkStatus;
import heartbeat4j.core.status.NodeStatus;
import heartbeat4j.core.status.OpenEnum;
import heartbeat4j.core.status.SettingKind;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Chooses the colour of a table cell that shows a state. */
final class CellColours {
    /** The cell for a group without an owner. */
    static final String NOBODY = "nobody";

    /** The cell for a node from which no heartbeat was received. */
    static final String NEVER = "never";

    private static final Set<String> GOOD =
            stateNames(
                    NodeStatus.ACTIVE,
                    NodeStatus.PING,
                    GroupStatus.RUNNING,
                    HealthCheckStatus.State.PASSING);
    private static final Set<String> NOTABLE =
            stateNames(
                    NodeStatus.INIT,
                    NodeStatus.UP,
                    GroupStatus.STARTING,
                    GroupStatus.STOPPING,
                    GroupStatus.UNKNOWN,
                    GroupStatus.MAINTENANCE,
                    SettingKind.STANDBY);
    private static final Set<String> BAD =
            stateNames(
                    NodeStatus.DEAD,
                    GroupStatus.FAILED,
                    GroupStatus.BLOCKED,
                    HealthCheckStatus.State.FAILING);

    /** Ends a list of links such as "eth0 up, eth1 dead". */
    private static final String DEAD_LINK = " " + OpenEnum.textOf(LinkStatus.DEAD);

    private CellColours() {}

    /** Empty for a cell that keeps the default colour. */
    static Optional<String> of(String cell) {
        if (GOOD.contains(cell)) {
            return Optional.of(StatusView.GREEN);
        }
        if (NOTABLE.contains(cell)) {
            return Optional.of(StatusView.YELLOW);
        }
        boolean bad =
                BAD.contains(cell)
                        || cell.equals(NOBODY)
                        || cell.equals(NEVER)
                        || cell.endsWith(DEAD_LINK);
        return bad ? Optional.of(StatusView.RED) : Optional.empty();
    }

    private static Set<String> stateNames(Enum<?>... states) {
        return Set.copyOf(Stream.of(states).map(OpenEnum::textOf).toList());
    }
}
