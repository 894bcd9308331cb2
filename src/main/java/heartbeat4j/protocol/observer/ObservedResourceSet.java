package heartbeat4j.protocol.observer;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Compares the announced owner of one node's groups with the owner that heartbeat4j would choose.
 * It logs each predicted change when it happens, and each difference once it has persisted.
 */
final class ObservedResourceSet {
  /**
   * A shorter deviation is not a difference: Heartbeat 3 processes messages up to half a second
   * late, and reports a takeover only after its scripts have checked what is already running.
   */
  static final Duration TOLERANCE = Duration.ofSeconds(4);

  private final NodeName preferred;
  private final List<GroupName> groups;
  private final Outbox outbox;
  private Expected expected = Expected.noOwner("no heartbeat was received yet");
  private List<NodeName> holders = List.of();
  private boolean known;
  private boolean disagrees;
  private boolean warned;
  private Moment lastHeld = new Moment(0);

  ObservedResourceSet(NodeName preferred, List<GroupName> groups, Outbox outbox) {
    this.preferred = preferred;
    this.groups = List.copyOf(groups);
    this.outbox = outbox;
  }

  NodeName preferred() {
    return preferred;
  }

  List<GroupName> groups() {
    return groups;
  }

  Expected expected() {
    return expected;
  }

  /** Whether no node has held the groups since that moment. */
  boolean isUnheldSince(Moment moment) {
    return lastHeld.compareTo(moment) < 0;
  }

  /** The owner, if exactly one node announces the groups. */
  Optional<NodeName> soleHolder() {
    return holders.size() == 1 ? Optional.of(holders.getFirst()) : Optional.empty();
  }

  /**
   * Compares the current owners with the expectation.
   *
   * @param isKnown false while a node that could hold them has announced nothing
   */
  void compareAndLogDifference(
      Moment now, Expected next, List<NodeName> nowHolders, boolean isKnown) {
    holders = List.copyOf(nowHolders);
    known = isKnown;
    if (!holders.isEmpty()) {
      lastHeld = now;
    }
    if (disagrees && next.hasSameOwner(expected) && soleHolder().equals(next.owner())) {
      logObservedMoveDuration(now);
    }
    updateExpectation(next);
    if (matchesExpectation()) {
      disagrees = false;
      warned = false;
      return;
    }
    if (!disagrees) {
      disagrees = true;
      outbox.logDecision(
          INFO,
          "heartbeat4j would start %s on %s %s"
              .formatted(describeGroups(), expected.owner().get(), expected.delayText()),
          expected.reason());
    }
    if (!warned && now.hasReached(warnAt())) {
      warned = true;
      outbox.logDecision(
          WARN,
          "Difference: %s %s after %s; heartbeat4j: on %s %s"
              .formatted(
                  describeHolders(),
                  Formats.roundedDuration(now.since(expected.from())),
                  expected.event(),
                  expected.owner().get(),
                  expected.delayText()),
          expected.reason());
    }
  }

  /** Updates the expectation; an unchanged one keeps its start time. */
  private void updateExpectation(Expected next) {
    if (next.hasSameOwner(expected) && next.event().equals(expected.event())) {
      return;
    }
    if (disagrees && !next.hasSameOwner(expected)) {
      if (warned) {
        outbox.logDecision(
            INFO, "%s: the expected owner has changed".formatted(describeGroups()), next.reason());
      }
      disagrees = false;
      warned = false;
    }
    expected = next;
  }

  private boolean matchesExpectation() {
    return expected.owner().isEmpty() || !known || soleHolder().equals(expected.owner());
  }

  /** Logs how long the cluster took, compared with the expectation. */
  private void logObservedMoveDuration(Moment now) {
    outbox.logDecision(
        warned ? WARN : INFO,
        "%s%s took %s %s after %s; heartbeat4j: %s"
            .formatted(
                warned ? "Difference: " : "",
                expected.owner().get(),
                describeGroups(),
                Formats.roundedDuration(now.since(expected.from())),
                expected.event(),
                expected.delayText()),
        expected.reason());
    disagrees = false;
    warned = false;
  }

  private Moment warnAt() {
    return expected.due().plus(TOLERANCE);
  }

  Moment wakeAt() {
    return disagrees && !warned ? warnAt() : Moment.NEVER;
  }

  /** The current difference, if it has persisted. */
  Optional<String> describeLastingDifference() {
    return warned
        ? Optional.of(
            "%s; heartbeat4j: on %s, because %s"
                .formatted(describeHolders(), expected.owner().get(), expected.reason()))
        : Optional.empty();
  }

  private String describeHolders() {
    return switch (holders.size()) {
      case 0 -> "no node announces " + describeGroups();
      case 1 -> "%s announces %s".formatted(holders.getFirst(), describeGroups());
      default ->
          holders.stream().map(NodeName::text).collect(Collectors.joining(" and "))
              + " announce "
              + describeGroups();
    };
  }

  /** "group p", "groups p, q". */
  String describeGroups() {
    return (groups.size() == 1 ? "group " : "groups ")
        + groups.stream().map(GroupName::text).collect(Collectors.joining(", "));
  }
}
