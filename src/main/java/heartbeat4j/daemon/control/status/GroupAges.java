package heartbeat4j.daemon.control.status;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.status.Status.GroupState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Records when each group last changed its owners or its state. Used on the event loop only. */
public final class GroupAges {
  /** Samples cost time in proportion to the groups, so they are spaced accordingly. */
  private static final Duration PAUSE_PER_GROUP = Duration.ofNanos(200_000);

  /** The last node to load a member list adopts its groups just after the change has ended. */
  private static final Duration ADOPTION_DELAY_MAX = Duration.ofSeconds(5);

  /** A group that starts later than this after it was first seen running has really started. */
  private static final Duration FIRST_ADOPTION_MAX = Duration.ofMinutes(2);

  /**
   * A placement and its beginning.
   *
   * @param beforeAdoption the entry that is resumed if the group has only been adopted
   */
  private record Entry(GroupPlacement placement, Moment since, Optional<Entry> beforeAdoption) {}

  private Map<GroupName, Entry> entries = Map.of();
  private Moment nextSample = Moment.LONG_AGO;
  private Moment memberChangeAt = Moment.LONG_AGO;

  /** Where and when this daemon has first seen each group running. */
  private final Map<GroupName, Entry> firstRuns = new HashMap<>();

  /** The placements that may have begun before this daemon, until they are taken. */
  private final List<GroupPlacement> undated = new ArrayList<>();

  /** Cleared by the first sample of a steady state. */
  private boolean outdated = true;

  /**
   * Records when the members were last changing. Each daemon then adopts its running groups, which
   * briefly appear without an owner or as starting.
   */
  public void recordMemberChange(Moment at) {
    memberChangeAt = Moment.later(memberChangeAt, at);
  }

  /**
   * Samples the placements, unless the previous sample is too recent or still valid.
   *
   * @param steady the placements have not changed since the previous call
   */
  public void sample(
      Moment now, boolean steady, Function<Moment, List<GroupPlacement>> placements) {
    outdated |= !steady;
    if (outdated && now.hasReached(nextSample)) {
      outdated = !steady;
      update(now, placements.apply(now));
    }
  }

  /** Records the current placements and forgets the groups that are not among them. */
  public void update(Moment now, List<GroupPlacement> placements) {
    Map<GroupName, Entry> current = HashMap.newHashMap(placements.size());
    for (GroupPlacement placement : placements) {
      Entry before = entries.get(placement.group());
      if (isRunning(placement) && (before == null || !before.placement().equals(placement))) {
        recordRun(now, placement);
      }
      current.put(
          placement.group(),
          before == null
              ? new Entry(placement, now, Optional.empty())
              : next(now, before, placement));
    }
    entries = current;
    firstRuns.keySet().retainAll(current.keySet());
    nextSample = now.plus(Durations.multiply(PAUSE_PER_GROUP, placements.size()));
  }

  private static boolean isRunning(GroupPlacement placement) {
    return placement.owners().size() == 1 && placement.states().equals(List.of(GroupState.RUNNING));
  }

  /**
   * A new daemon may see its group running, then starting while it adopts it, and running again.
   */
  private void recordRun(Moment now, GroupPlacement placement) {
    Entry first =
        firstRuns.computeIfAbsent(
            placement.group(), _ -> new Entry(placement, now, Optional.empty()));
    if (first.placement().equals(placement)
        && !now.hasReached(first.since().plus(FIRST_ADOPTION_MAX))) {
      undated.add(placement);
    }
  }

  private Entry next(Moment now, Entry before, GroupPlacement placement) {
    if (before.placement().equals(placement)) {
      return before;
    }
    boolean membersChange = !now.hasReached(memberChangeAt.plus(ADOPTION_DELAY_MAX));
    Optional<Entry> earlier =
        before.beforeAdoption().or(() -> Optional.of(before).filter(_ -> membersChange));
    return earlier
        .filter(it -> it.placement().equals(placement))
        .orElseGet(() ->
            new Entry(
                placement, now, earlier.filter(it -> mayBeAdoption(it.placement(), placement))));
  }

  private static boolean mayBeAdoption(GroupPlacement from, GroupPlacement to) {
    return from.states().equals(List.of(GroupState.RUNNING))
        && from.owners().containsAll(to.owners())
        && !to.disabled()
        && to.states().stream().allMatch(GroupState.STARTING::equals);
  }

  public boolean hasUndated() {
    return !undated.isEmpty();
  }

  /** Removes and returns the groups that may have run long before this daemon saw them. */
  public List<GroupPlacement> takeUndated() {
    List<GroupPlacement> taken = List.copyOf(undated);
    undated.clear();
    return taken;
  }

  /**
   * Moves the beginning of a placement back to the group's real start.
   *
   * @param askedAt when the search for that start began; a change since then prevails
   */
  public void backdate(GroupPlacement placement, Moment start, Moment askedAt) {
    Entry entry = entries.get(placement.group());
    if (entry != null && entry.placement().equals(placement) && askedAt.hasReached(entry.since())) {
      entries.put(
          placement.group(),
          new Entry(placement, Moment.earlier(start, entry.since()), entry.beforeAdoption()));
    }
  }

  /** Absent for a group that has not been sampled. */
  public OptionalLong ageMillis(Moment now, GroupName group) {
    Entry entry = entries.get(group);
    return entry == null
        ? OptionalLong.empty()
        : OptionalLong.of(now.since(entry.since()).toMillis());
  }
}
