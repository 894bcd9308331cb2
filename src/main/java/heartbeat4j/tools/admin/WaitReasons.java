package heartbeat4j.tools.admin;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes what a command is waiting for. */
public final class WaitReasons {
  /** The number of reasons that are printed; further ones are only counted. */
  private static final int REASONS_MAX = 3;

  private WaitReasons() {}

  /** Everything that the cluster is working on or waiting for, as clauses; may be empty. */
  public static Optional<String> of(StatusDocument status) {
    List<String> reasons = new ArrayList<>();
    AdminView admin = status.admin();
    admin.unconfirmed().forEach(node -> reasons.add(node + " has not confirmed the settings"));
    status.fences().forEach(it -> reasons.add(it.node() + " has not been fenced yet"));
    status.groups().forEach(group -> describeActivity(status, group).ifPresent(reasons::add));
    if (admin.probing()) {
      reasons.add("the nodes are checking which resources run after maintenance");
    }
    reasons.addAll(status.condition().waits());
    if (reasons.isEmpty()) {
      return Optional.empty();
    }
    String first = reasons.stream().limit(REASONS_MAX).collect(Collectors.joining("; "));
    int more = reasons.size() - REASONS_MAX;
    return Optional.of(more > 0 ? first + "; and " + more + " more" : first)
        .map(status.labels()::applyTo);
  }

  /** The holder of a disk on the group's owner, for which a planned move may be waiting. */
  static Optional<String> heldDisk(StatusDocument status, GroupView group) {
    return group.cluster().owners().stream()
        .flatMap(owner -> heldDisk(status, owner).stream())
        .findFirst()
        .filter(_ -> describeActivity(status, group).isEmpty());
  }

  static Optional<String> heldDisk(StatusDocument status, String node) {
    return status.problems().stream()
        .filter(it -> it.code() == Code.DISK_HELD && it.subject().equals(node))
        .map(it -> it.text())
        .findFirst();
  }

  /** The start or stop of this group that is in progress on any node. */
  static Optional<String> describeActivity(StatusDocument status, GroupView group) {
    return status.describeRunningScript(group).or(() -> describeTransition(status, group));
  }

  /** Describes the group's start or stop on a node that does not report its running scripts. */
  private static Optional<String> describeTransition(StatusDocument status, GroupView group) {
    return status.admin().transitions().stream()
        .filter(it -> it.group().equals(group.name()))
        .filter(it -> it.state().is(GroupStatus.STARTING) || it.state().is(GroupStatus.STOPPING))
        .findFirst()
        .map(it -> "group %s is still %s on %s".formatted(it.group(), it.state(), it.node()));
  }

  /** A node that has given up its primary since the earlier status, and does not stream yet. */
  static Optional<String> ofFormerPrimary(StatusDocument before, StatusDocument now) {
    for (DatabaseStatus database : before.databases()) {
      String former = database.record().map(DatabaseStatus.Roles::primary).orElse("");
      if (now.databases().stream()
          .anyMatch(it -> it.name().equals(database.name()) && it.awaitsReplica(former))) {
        return Optional.of(former + " is not a replica of the new primary yet");
      }
    }
    return Optional.empty();
  }

  /** A move lets a running start finish first, unless that start is on the target. */
  static Optional<String> ofMove(StatusDocument status, String name, String target) {
    return status
        .findGroup(name)
        .filter(group -> isStartingElsewhere(status, group, target))
        .flatMap(group -> describeActivity(status, group))
        .or(() -> status.findGroup(name).flatMap(group -> heldDisk(status, group)))
        .map(status.labels()::applyTo);
  }

  private static boolean isStartingElsewhere(StatusDocument status, GroupView group, String node) {
    return status.admin().transitions().stream()
        .filter(it -> it.group().equals(group.name()) && it.state().is(GroupStatus.STARTING))
        .anyMatch(it -> !it.node().equalsIgnoreCase(node));
  }

  /**
   * Queries the status for a progress message. Returns empty on failure, which is not an error of
   * the command.
   */
  public static Optional<StatusDocument> queryStatus(DaemonEndpoint daemon) {
    return daemon.send(new ControlRequest.Status())
                instanceof ControlResult.Answered(List<String> lines)
            && StatusJson.read(String.join("", lines))
                instanceof StatusJson.Read.Valid(StatusDocument status)
        ? Optional.of(status)
        : Optional.empty();
  }
}
