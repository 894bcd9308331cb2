package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.resources.OutdatedNodes;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.Phase;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;

/**
 * Tracks which groups must be evaluated again in a step. A large cluster receives hundreds of
 * heartbeats per second, nearly all unchanged, so only groups with new information or a transition
 * in progress are evaluated.
 */
final class DirtyGroups {
  /**
   * The inputs that affect every group: when they change, all groups are evaluated.
   *
   * @param mayElect this node is free to vote for any candidate
   */
  record GlobalInputs(
      Phase phase,
      boolean willing,
      boolean quorate,
      boolean mayElect,
      boolean blocksStarts,
      boolean evictsGroups,
      HealthPenalty ownPenalty,
      OutdatedNodes outdated,
      List<SortedSet<String>> groupsOfPeers,
      List<PeerOwnershipState.Summary> members) {}

  private final Set<GroupName> marked = new LinkedHashSet<>();
  private GlobalInputs lastInputs =
      new GlobalInputs(
          new Phase.Init(),
          /* willing= */ false,
          /* quorate= */ false,
          /* mayElect= */ false,
          /* blocksStarts= */ false,
          /* evictsGroups= */ false,
          HealthPenalty.NONE,
          OutdatedNodes.NONE,
          List.of(),
          List.of());

  /** Set by an event that may affect any group; cleared by the next evaluation. */
  private boolean allMarked = true;

  private Moment nextFullEvaluationAt = Moment.LONG_AGO;

  /** Marks all groups, for example after an operator command. */
  void markAll() {
    allMarked = true;
  }

  /** Marks all groups, except for frequent events, whose effects are tracked individually. */
  void onEvent(Event event) {
    allMarked |=
        !(event instanceof Event.MessageArrived
            || event instanceof Event.TimePassed
            || event instanceof Event.PingReplied
            || event instanceof Event.CheckFinished
            || event instanceof Event.AddressInterfaces
            || (event instanceof Event.HostSeen seen && seen.isOnlyDiagnostic())
            || event instanceof Event.ScriptEnds);
  }

  /** Marks these groups as changed. */
  void mark(Collection<GroupName> groups) {
    marked.addAll(groups);
  }

  /** Returns whether all groups are evaluated in this step. */
  boolean beginFullEvaluationIfDue(Moment now, GlobalInputs globalInputs, Timing timing) {
    // Evaluate everything once per keepalive regardless, so that an input which fails to mark
    // its groups takes effect at most that late.
    boolean evaluateAll =
        allMarked || now.hasReached(nextFullEvaluationAt) || !globalInputs.equals(lastInputs);
    if (evaluateAll) {
      lastInputs = globalInputs;
      nextFullEvaluationAt = now.plus(timing.keepalive());
      allMarked = false;
    }
    return evaluateAll;
  }

  /** Returns the marked groups and clears the marks. */
  List<GroupName> takeMarked() {
    List<GroupName> groups = marked.stream().sorted().toList();
    marked.clear();
    return groups;
  }
}
