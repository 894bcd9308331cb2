package heartbeat4j.protocol.assessment;

import static heartbeat4j.protocol.model.status.StatusProblem.Severity.CRITICAL;
import static heartbeat4j.protocol.model.status.StatusProblem.Severity.WARNING;

import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.Finding.Kind;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusDocument.Node;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblem.Severity;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides the problems of one group; nothing else decides that it runs nowhere or twice. The owners
 * and the local state show a fault at once and give its cause. The findings show every deviation,
 * but most only after a transition's time, so they count where no cause is known.
 */
final class GroupProblems {
  /**
   * What is known about the group outside its own view.
   *
   * @param ownerExpected no planned move explains a missing owner
   * @param blockedOnPeer a peer could not stop it
   * @param monitorFailed one of its monitors fails on this node
   */
  record Context(
      List<Finding> findings,
      boolean ownerExpected,
      boolean blockedOnPeer,
      boolean monitorFailed) {}

  private final StatusDocument document;
  private final GroupView group;
  private final Context context;
  private final List<StatusProblem> problems = new ArrayList<>();

  private final boolean failedHere;
  private final boolean blockedHere;
  private final boolean withoutOwner;

  GroupProblems(StatusDocument document, GroupView group, Context context) {
    this.document = document;
    this.group = group;
    this.context = context;
    this.failedHere = group.state().is(GroupStatus.FAILED);
    this.blockedHere = group.state().is(GroupStatus.BLOCKED);
    this.withoutOwner = group.cluster().owners().isEmpty() && !document.isDisabled(group);
  }

  List<StatusProblem> find() {
    if (blockedHere) {
      add(Code.GROUP_BLOCKED, CRITICAL, "is blocked: " + group.reason());
    } else if (failedHere) {
      addFailure();
    }
    checkRunsTwice();
    checkRunsNowhere();
    checkResources();
    checkProgress();
    checkRedundancy();
    return problems;
  }

  /** A node that has never sent a heartbeat may not have been migrated yet. */
  private void addFailure() {
    Severity severity = withoutOwner ? CRITICAL : WARNING;
    List<String> unseen =
        document.nodes().stream()
            .filter(node -> node.isDeadMember() && node.silentMillis().isEmpty())
            .map(Node::name)
            .toList();
    if (group.addressInUse() && !unseen.isEmpty()) {
      String text =
          "waits: its address is in use, probably on %s, which has never sent a heartbeat";
      add(Code.ADDRESS_IN_USE, severity, text.formatted(String.join(" or ", unseen)));
    }
    add(Code.GROUP_FAILED, severity, "has failed: " + group.reason());
  }

  private void checkRunsTwice() {
    List<String> owners = group.cluster().owners();
    if (owners.size() > 1 && document.settled() && !blockedHere && !failedHere) {
      add(Code.GROUP_MULTIPLE_OWNERS, CRITICAL, "runs on " + String.join(" and ", owners));
    } else {
      addFindings(Kind.MULTIPLE_ACTIVE);
    }
    addFindings(Kind.STRAY);
  }

  private void checkRunsNowhere() {
    if (withoutOwner && failedHere) {
      // The failure is critical itself.
      return;
    }
    if (isOwnerMissing() && hasUnownedCopy()) {
      findingsOf(Kind.UNOWNED).forEach(it -> addAs(Code.GROUP_UNOWNED, WARNING, it));
      findingsOf(Kind.PARTIAL).forEach(it -> addAs(Code.GROUP_INCOMPLETE, CRITICAL, it));
    } else if (isOwnerMissing()) {
      String state =
          group.state().is(GroupStatus.STARTING) ? "is still starting: " : "runs nowhere: ";
      add(Code.GROUP_NOT_RUNNING, CRITICAL, state + group.reason());
    } else {
      addFindings(Kind.NOT_RUNNING);
    }
  }

  private boolean hasUnownedCopy() {
    return !findingsOf(Kind.UNOWNED).isEmpty();
  }

  private boolean isOwnerMissing() {
    return withoutOwner && context.ownerExpected() && !isBlocked();
  }

  private boolean isBlocked() {
    return blockedHere || context.blockedOnPeer();
  }

  private void checkResources() {
    for (StatusDocument.ResourceView resource : group.resources()) {
      if (group.state().is(GroupStatus.RUNNING) && resource.stateUnknown()) {
        String text = "resource " + resource.text() + ": " + resource.lastRun();
        problems.add(new StatusProblem(Code.RESOURCE_UNKNOWN, WARNING, group.name(), text));
      }
    }
  }

  /** A failed stop explains why a group neither stops nor starts. */
  private void checkProgress() {
    if (isBlocked()) {
      return;
    }
    addFindings(Kind.NOT_STOPPED);
    boolean explained =
        (context.monitorFailed() && group.state().is(GroupStatus.RUNNING))
            || problems.stream().anyMatch(it -> it.code() == Code.GROUP_INCOMPLETE);
    if (!explained) {
      addFindings(Kind.INCOMPLETE);
    }
    if (!failedHere && !isOwnerMissing()) {
      addFindings(Kind.UNCONFIRMED);
    }
  }

  private void checkRedundancy() {
    addFindings(Kind.UNMANAGED);
    addFindings(Kind.NO_STANDBY);
    if (!failedHere && !context.monitorFailed()) {
      addFindings(Kind.STANDBY_FAILED);
    }
  }

  private void addFindings(Kind kind) {
    findingsOf(kind).forEach(it -> it.toProblem().ifPresent(problems::add));
  }

  private List<Finding> findingsOf(Kind kind) {
    return context.findings().stream().filter(it -> it.kind() == kind).toList();
  }

  private void addAs(Code code, Severity severity, Finding finding) {
    problems.add(new StatusProblem(code, severity, group.name(), finding.text()));
  }

  private void add(Code code, Severity severity, String predicate) {
    String text = "group " + group.name() + " " + predicate;
    problems.add(new StatusProblem(code, severity, group.name(), text));
  }
}
