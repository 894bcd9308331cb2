package heartbeat4j.protocol.model.message;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a heartbeat reports about ownership: the sender's claim and vote for every group, and the
 * peer heartbeats that it has received.
 *
 * @param ready the sender takes groups: it has joined, is not shutting down and is no witness
 * @param quorate the sender has two-way contact with a majority; in a pair, false while it reaches
 *     neither the peer nor the tie-breaker
 * @param voteTimeout the vote timeout: this long after the last heartbeat that a voter received,
 *     the sender no longer relies on the vote and has had half of that time to stop its groups;
 *     only then is the vote free
 * @param entries one entry for each group with anything to report
 * @param runs replaces the entries for peers that have the same group list
 * @param connectivity absent from earlier releases
 */
public record OwnershipReport(
    boolean ready,
    boolean quorate,
    Duration voteTimeout,
    List<Echo> echoes,
    List<Entry> entries,
    Optional<Runs> runs,
    Optional<Connectivity> connectivity) {
  /** Further entries are neither sent nor read. */
  public static final int ENTRIES_MAX = 1000;

  public OwnershipReport {
    echoes = List.copyOf(echoes);
    entries = List.copyOf(entries);
    check(voteTimeout.isPositive(), "vote timeout %s", voteTimeout);
    check(entries.size() <= ENTRIES_MAX, "%d group entries", entries.size());
  }

  /** A report with explicit entries. */
  public OwnershipReport(
      boolean ready,
      boolean quorate,
      Duration voteTimeout,
      List<Echo> echoes,
      List<Entry> entries) {
    this(ready, quorate, voteTimeout, echoes, entries, Optional.empty(), Optional.empty());
  }

  /**
   * The run-length encoded entries for all groups of a list, in list order.
   *
   * @param list the checksum of the list
   */
  public record Runs(String list, List<Run> all) {
    public Runs {
      all = List.copyOf(all);
      check(all.size() <= ENTRIES_MAX, "%d runs", all.size());
    }

    public int groupCount() {
      return all.stream().mapToInt(Run::groups).sum();
    }
  }

  /** The same {@link Entry} for a number of consecutive groups. */
  public record Run(
      int groups, Stance stance, Optional<NodeName> vote, Optional<Handover> handover) {
    public Run {
      check(0 < groups && groups <= ENTRIES_MAX, "a run of %d groups", groups);
    }

    public Entry toEntry(GroupName group) {
      return new Entry(group, stance, vote, handover);
    }
  }

  /** Acknowledges the newest heartbeat received from a generation of a node. */
  public record Echo(NodeName node, Generation generation, long beat) {}

  /**
   * The sender's stance and vote for one group.
   *
   * @param vote the node for which the sender votes; the vote stays until that node reports that it
   *     runs nothing of the group, or has been silent for its vote timeout
   * @param handover the node that should take the group that the sender releases
   */
  public record Entry(
      GroupName group, Stance stance, Optional<NodeName> vote, Optional<Handover> handover) {
    public static Entry idle(GroupName group) {
      return new Entry(group, Stance.IDLE, Optional.empty(), Optional.empty());
    }

    /** Whether there is nothing to report. */
    public boolean isEmpty() {
      return stance == Stance.IDLE && vote.isEmpty() && handover.isEmpty();
    }
  }

  /**
   * A handover of the group to a node.
   *
   * @param manual an operator requested it: the group stays until its owner fails or the time
   *     expires
   * @param left the remaining time for which the group should stay; zero means indefinitely
   */
  public record Handover(NodeName to, boolean manual, Duration left) {}

  /** A node's state with respect to a group. */
  public enum Stance {
    /** The node neither runs nor requests the group. */
    IDLE,
    /** The node runs nothing of the group and requests votes. */
    ASKING,
    /** The node has the required votes; the group is running or starting. */
    OWNING,
    /** A previous daemon left the group running; the node requests votes. */
    FOUND,
    /** The node is stopping the group, or cannot stop it. */
    RELEASING,
    /** The node runs nothing of the group and recently failed to start it. */
    UNFIT;

    /** Whether resources of the group may be running on the node. */
    public boolean mayBeRunning() {
      return this == OWNING || this == FOUND || this == RELEASING;
    }

    /** Whether voters keep their votes for the node, which includes while it stops the group. */
    public boolean holdsVotes() {
      return this == ASKING || mayBeRunning();
    }
  }

  public Optional<Entry> findEntry(GroupName group) {
    for (Entry entry : entries) {
      if (entry.group().equals(group)) {
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }

  public Optional<Echo> findEcho(NodeName node) {
    for (Echo echo : echoes) {
      if (echo.node().equals(node)) {
        return Optional.of(echo);
      }
    }
    return Optional.empty();
  }

  /** A copy whose vote timeout is at least this long. */
  OwnershipReport withVoteTimeoutAtLeast(Duration silence) {
    return new OwnershipReport(
        ready,
        quorate,
        Durations.longer(silence, voteTimeout),
        echoes,
        entries,
        runs,
        connectivity);
  }

  public OwnershipReport withEntries(Runs encodedRuns) {
    return new OwnershipReport(
        ready, quorate, voteTimeout, echoes, List.of(), Optional.of(encodedRuns), connectivity);
  }

  public OwnershipReport withEntries(List<Entry> explicitEntries) {
    return new OwnershipReport(
        ready, quorate, voteTimeout, echoes, explicitEntries, Optional.empty(), connectivity);
  }

  public OwnershipReport withConnectivity(Connectivity links) {
    return new OwnershipReport(
        ready, quorate, voteTimeout, echoes, entries, runs, Optional.of(links));
  }

  OwnershipReport withEchoes(List<Echo> others) {
    return new OwnershipReport(ready, quorate, voteTimeout, others, entries, runs, connectivity);
  }

  /** Whether both differ at most in the sequence numbers that they acknowledge. */
  boolean repeats(OwnershipReport other) {
    boolean same = echoes.size() == other.echoes.size();
    for (int i = 0; same && i < echoes.size(); i++) {
      Echo echo = echoes.get(i);
      same =
          echo.node().equals(other.echoes.get(i).node())
              && echo.generation().number() == other.echoes.get(i).generation().number();
    }
    return same
        && ready == other.ready
        && quorate == other.quorate
        && voteTimeout.equals(other.voteTimeout)
        && entries.equals(other.entries)
        && runs.equals(other.runs)
        && connectivity.equals(other.connectivity);
  }

  /** Drops the acknowledgements, which change with every heartbeat. */
  OwnershipReport withoutEcho() {
    return new OwnershipReport(
        ready,
        quorate,
        voteTimeout,
        List.of(),
        entries,
        runs,
        connectivity.map(Connectivity::partsTriggeringHeartbeat));
  }

  /** The groups whose entries differ between two reports. */
  public static Set<GroupName> changedGroups(
      Map<GroupName, Entry> before, Map<GroupName, Entry> after) {
    Set<GroupName> groups = new LinkedHashSet<>();
    for (Entry entry : before.values()) {
      if (!entry.equals(after.get(entry.group()))) {
        groups.add(entry.group());
      }
    }
    for (GroupName group : after.keySet()) {
      if (!before.containsKey(group)) {
        groups.add(group);
      }
    }
    return groups;
  }
}
