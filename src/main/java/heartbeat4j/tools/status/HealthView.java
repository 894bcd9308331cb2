package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.status.NotifyStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Formats the health checks and notify commands of a status as table rows. */
final class HealthView {
  private HealthView() {}

  /** One row for each service, and for each other resource that has a monitor. */
  static List<List<Cell>> monitorRows(StatusDocument document) {
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("RESOURCE", "MONITOR", "GROUP"));
    for (StatusDocument.GroupView group : document.groups()) {
      for (StatusDocument.ResourceView resource : group.resources()) {
        resource
            .describeMonitor()
            .ifPresent(it -> rows.add(Cell.row(resource.text(), it, group.displayName())));
      }
    }
    return rows;
  }

  static List<List<Cell>> healthCheckRows(StatusDocument document) {
    GroupLabels labels = document.labels();
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(
        Cell.row("CHECK", "STATE", "SINCE", "NEXT CHECK", "ON FAILURE", "GROUPS", "LAST RESULT"));
    for (HealthCheckStatus check : document.checks()) {
      rows.add(
          Cell.row(
              check.name(),
              check.state(),
              formatAgo(check.sinceMillis(), "-"),
              formatNextCheck(check.nextMillis()),
              failureEffect(check),
              check.groups().isEmpty()
                  ? "all"
                  : String.join(", ", check.groups().stream().map(labels::displayName).toList()),
              check.describeLastResult()));
    }
    return rows;
  }

  private static Cell formatAgo(OptionalLong millis, Object fallback) {
    return Cell.of(millis.isPresent() ? StatusView.formatAgo(millis.getAsLong()) : fallback);
  }

  private static String formatNextCheck(OptionalLong millis) {
    return millis.isEmpty()
        ? "-"
        : "in %d.%d s".formatted(millis.getAsLong() / 1000, millis.getAsLong() % 1000 / 100);
  }

  private static String failureEffect(HealthCheckStatus check) {
    if (check.required()) {
      return "stop";
    }
    return check.weight().isEmpty() ? "unhealthy" : "penalty " + check.weight().getAsInt();
  }

  static List<List<Cell>> notifyCommandRows(StatusDocument document) {
    GroupLabels labels = document.labels();
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("GROUP", "NOTIFIED", "ENDED", "COMMAND", "RESULT"));
    for (NotifyStatus status : document.notified()) {
      rows.add(
          Cell.row(
              labels.displayName(status.group()),
              status.role(),
              formatAgo(status.endedMillis(), GroupStatus.RUNNING),
              status.command(),
              status.outcome()));
    }
    return rows;
  }

  /** One line for each health check and notify command that applies to the group. */
  static List<String> linesForGroup(StatusDocument document, StatusDocument.GroupView group) {
    List<String> lines = new ArrayList<>();
    for (HealthCheckStatus check : document.checks()) {
      if (check.appliesTo(group.name()) && (check.isFailing() || isInformative(check, group))) {
        String result = check.describeLastResult();
        lines.add(
            "  check         %s is %s%s%s"
                .formatted(
                    check.name(),
                    OpenEnum.textOf(check.state()),
                    result.equals("-") ? "" : ": " + result,
                    check.isFailing() ? describeConsequence(check) : ""));
      }
    }
    for (NotifyStatus status : document.notified()) {
      if (status.group().equals(group.name())) {
        lines.add(
            "  notified      %s to %s: %s"
                .formatted(
                    status.role(),
                    status.command(),
                    status.outcome().isEmpty() ? "running" : status.outcome()));
      }
    }
    return lines;
  }

  /**
   * A monitor's result is outdated once its group has stopped, and a database has its own lines.
   */
  private static boolean isInformative(HealthCheckStatus check, StatusDocument.GroupView group) {
    return group.hasMonitor(check)
        ? group.state().is(GroupStatus.RUNNING)
        : !CheckName.isOfReplica(check.name());
  }

  private static String describeConsequence(HealthCheckStatus check) {
    if (check.required()) {
      return ", so this node may not run the group";
    }
    return check.weight().isEmpty()
        ? ", so this node is unhealthy for the group"
        : ", so this node has a penalty of %d for the group".formatted(check.weight().getAsInt());
  }
}
