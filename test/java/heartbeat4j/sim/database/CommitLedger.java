package heartbeat4j.sim.database;

import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.Voters;
import heartbeat4j.sim.checks.Exemption;
import heartbeat4j.sim.world.Time;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that no acknowledged commit is lost, from what the servers tell their clients and what the
 * disks hold. A log includes all earlier records, so the newest acknowledged commit stands for all.
 * The record in force is the one with the highest ballot that a majority of its voters has stored.
 */
final class CommitLedger {
  /** A change of the primary in the record, and the daemon and the data with which it was made. */
  private record Takeover(
      NodeName from, Optional<SimulatedMember> daemon, DataDirectory directory) {}

  private final SimulatedDatabase database;

  /** The commits that have not waited, by their time. */
  private final NavigableMap<Long, WalRecord> unwaited = new TreeMap<>();

  /** The copies that have stored each ballot above the one in force. */
  private final SortedMap<Ballot, Map<NodeName, Long>> acceptors = new TreeMap<>();

  private final SortedMap<Ballot, Voters> proposedVoters = new TreeMap<>();

  /** The directory that each node had when an operator last ran accept-loss on it. */
  private final Map<NodeName, DataDirectory> lossAcceptedFor = new TreeMap<>();

  private Ballot ballot = Ballot.NONE;
  private ReplicationRecord record;
  private WalRecord newest;

  /** The last takeover, while the version of the record is the one that it has written. */
  private Optional<Takeover> takeover = Optional.empty();

  private int acceptedLosses;
  private long commits;
  private long rewinds;
  private long takeovers;

  CommitLedger(SimulatedDatabase database, ReplicationRecord first, WalRecord log) {
    this.database = database;
    this.record = first;
    this.newest = log;
  }

  /** The record in force. */
  ReplicationRecord record() {
    return record;
  }

  WalRecord newestCommit() {
    return newest;
  }

  long commits() {
    return commits;
  }

  long rewinds() {
    return rewinds;
  }

  /** How often the record has got another primary. */
  long takeovers() {
    return takeovers;
  }

  /** Whether the directory is of this database, and no accept-loss has given up its history. */
  boolean belongsToLineage(DataDirectory directory) {
    return directory.acceptedLosses == acceptedLosses
        && directory.systemId.equals(record.lineage().systemId());
  }

  boolean hasEveryCommit(NodeName node) {
    DataDirectory directory = database.server(node).directory();
    return belongsToLineage(directory) && directory.holds(newest);
  }

  /**
   * The former primary, if the daemon that has replaced it still runs and has not promoted its
   * server.
   */
  Optional<NodeName> primaryBeforeUnusedClaim() {
    NodeName claimant = record.primary();
    return takeover
        .filter(it -> it.daemon.isPresent() && it.daemon.equals(database.member(claimant)))
        .filter(it ->
            it.directory.data == Data.REPLICA
                && it.directory.equals(database.server(claimant).directory()))
        .map(Takeover::from);
  }

  // ---- commits ----

  /**
   * A client has been told that its commit has succeeded.
   *
   * @param overridden only a value from ALTER SYSTEM has let it pass
   */
  void onAcknowledged(SimulatedServer server, WalRecord commit, boolean overridden) {
    if (database.excuse(Exemption.COMMIT_OF_FORMER_LINEAGE, !belongsToLineage(server.directory()))
        || database.excuse(Exemption.COMMIT_UNDER_OVERRIDE, overridden)) {
      return;
    }
    commits++;
    // A former primary may still receive the confirmation of a commit that its successor has.
    if (newest.includes(commit)) {
      return;
    }
    require(
        commit.includes(newest) && server.directory().holds(commit),
        "%s acknowledges %s at %s s without the acknowledged commit %s",
        server.name(),
        commit,
        now(),
        newest);
    newest = commit;
    requireNamedNodesHaveEveryCommit();
    require(
        database.options().alone()
            || database.servers().stream()
                .filter(it -> !it.equals(server))
                .anyMatch(it -> it.directory().holds(commit) || isSubstituted(it.name())),
        "%s acknowledges %s at %s s without a replica, despite alone=no",
        server.name(),
        commit,
        now());
  }

  void onCompletedWithoutWaiting(WalRecord commit) {
    unwaited.put(database.now(), commit);
  }

  /** A failover now must lose none of the commits of that period that have not waited. */
  void requireUnwaitedCommitsOnReplica(long from, long until) {
    Map.Entry<Long, WalRecord> commit = unwaited.floorEntry(until);
    if (commit != null && commit.getKey() >= from && record.replica().isPresent()) {
      require(
          database.server(record.replica().get()).directory().holds(commit.getValue()),
          "a failover to %s at %s s would lose the commit %s from %s s, which has not waited",
          record.replica().get(),
          now(),
          commit.getValue(),
          Time.text(commit.getKey()));
    }
  }

  private void requireNamedNodesHaveEveryCommit() {
    requireEveryCommitOn(record.primary());
    record.replica().ifPresent(this::requireEveryCommitOn);
  }

  private void requireEveryCommitOn(NodeName node) {
    require(
        hasEveryCommit(node) || database.excuse(Exemption.REPLACED_DIRECTORY, isSubstituted(node)),
        "version %d of the record names %s at %s s, which has %s and lacks the commit %s",
        record.version(),
        node,
        now(),
        database.server(node).directory(),
        newest);
  }

  boolean isSubstituted(NodeName node) {
    return database.server(node).directory().substitutedAt.isPresent();
  }

  // ---- the record ----

  void onStored(NodeName node, StoredCopy copy) {
    if (copy.record().isEmpty() || !copy.accepted().isHigherThan(ballot)) {
      return;
    }
    Map<NodeName, Long> copies = acceptors.computeIfAbsent(copy.accepted(), _ -> new TreeMap<>());
    copies.put(node, copy.id());
    ReplicationRecord stored = copy.record().get();
    if (isMajority(copies, stored.voters())) {
      ballot = copy.accepted();
      acceptors.headMap(ballot).clear();
      onChosen(stored);
    }
  }

  /** No member remembers a ballot, so the next record may have any. */
  void onLastCopyRetired() {
    ballot = Ballot.NONE;
    acceptors.clear();
  }

  void onProposed(List<NodeName> members, Ballot proposal, ReplicationRecord proposed) {
    boolean bypassesVoters =
        proposed.lineage().number() != record.lineage().number()
            && !database.isMajority(members)
            && database.isMajority(database.servers().stream().map(SimulatedServer::name).toList());
    if (database.excuse(Exemption.RECORD_OF_REMOVED_MEMBERS, bypassesVoters)) {
      throw new OutsideGuarantee("accept-loss replaces a record that removed members still hold");
    }
    proposedVoters.put(proposal, proposed.voters());
  }

  /** The voters of the record in force, and of each proposal that may yet replace it. */
  List<Voters> possibleVoters() {
    proposedVoters.headMap(ballot).clear();
    return Stream.concat(Stream.of(record.voters()), proposedVoters.values().stream()).toList();
  }

  static boolean isMajority(Map<NodeName, Long> copies, Voters voters) {
    return isMajorityOf(voters.current(), copies)
        && (voters.former().isEmpty() || isMajorityOf(voters.former(), copies));
  }

  private static boolean isMajorityOf(Map<NodeName, Long> voters, Map<NodeName, Long> copies) {
    return 2 * voters.keySet().stream().filter(it -> voters.get(it).equals(copies.get(it))).count()
        > voters.size();
  }

  private void onChosen(ReplicationRecord chosen) {
    ReplicationRecord before = record;
    record = chosen;
    if (chosen.version() != before.version() || !chosen.voters().equals(before.voters())) {
      database.trace("record", chosen.toString());
    }
    if (!chosen.primary().equals(before.primary())) {
      takeovers++;
      DataDirectory directory = database.server(chosen.primary()).directory();
      takeover =
          Optional.of(new Takeover(before.primary(), database.member(chosen.primary()), directory))
              .filter(_ -> chosen.replica().isEmpty() && chosen.lineage().equals(before.lineage()));
    } else if (chosen.version() != before.version()) {
      takeover = Optional.empty();
    }
    if (chosen.lineage().number() != before.lineage().number()) {
      acceptLoss(chosen.primary());
    } else {
      require(
          chosen.version() > before.version()
              || (chosen.version() == before.version()
                  && chosen.primary().equals(before.primary())
                  && chosen.replica().equals(before.replica())),
          "at %s s, %s replaces %s",
          now(),
          chosen,
          before);
    }
    requireNamedNodesHaveEveryCommit();
  }

  void onLossAccepted(SimulatedServer server) {
    lossAcceptedFor.put(server.name(), server.directory());
  }

  private void acceptLoss(NodeName node) {
    require(lossAcceptedFor.containsKey(node), "%s begins a lineage without accept-loss", node);
    DataDirectory directory = database.server(node).directory();
    if (!directory.equals(lossAcceptedFor.get(node)) && isSubstituted(node)) {
      // The positions of the former lineage no longer say which data is outdated.
      directory.substitutedAt = Optional.of(record.position());
      directory = lossAcceptedFor.get(node);
    }
    directory.acceptedLosses = ++acceptedLosses;
    directory.substitutedAt = Optional.empty();
    directory.corrupt = false;
    directory.acceptanceUnfinished = directory.replaced;
    directory.recoveredByOperator = false;
    newest = newest.lastSharedWith(directory.flushed).orElse(directory.flushed.upTo(0));
    database.trace("world", "the commits after %s are given up".formatted(newest));
  }

  // ---- directories ----

  /** The daemon starts or promotes the server. */
  void onBecomingPrimary(SimulatedServer server) {
    DataDirectory directory = server.directory();
    if (directory.substitutedAt.isEmpty()
        || (directory.data == Data.REPLICA && hasEveryCommit(server.name()))) {
      directory.substitutedAt = Optional.empty();
      return;
    }
    LogPosition known = directory.substitutedAt.get();
    boolean recent =
        directory.systemId.equals(record.lineage().systemId())
            && !directory.replaced
            && directory.hasPosition(known);
    require(
        database.excuse(Exemption.RECENT_DIRECTORY, recent),
        "%s becomes primary at %s s with foreign or outdated %s; the record had reached %s",
        server.name(),
        now(),
        directory,
        known);
    throw new OutsideGuarantee(server.name() + " becomes primary with a recent older directory");
  }

  void onReceived(SimulatedServer replica, boolean caughtUp) {
    if (caughtUp && isSubstituted(replica.name()) && hasEveryCommit(replica.name())) {
      replica.directory().substitutedAt = Optional.empty();
    }
  }

  /** A rewind or copy is about to replace the server's data; it must discard no commit. */
  void onReplacing(SimulatedServer server, DataDirectory result, boolean rewinding) {
    DataDirectory local = server.directory();
    rewinds += rewinding ? 1 : 0;
    database.trace(server.name(), "%s becomes %s".formatted(local, result));
    require(
        result.substitutedAt.isEmpty(),
        "%s reads from a foreign or outdated directory at %s s",
        server.name(),
        now());
    require(
        !rewinding || !(local.replaced || local.recoveredByOperator),
        "%s rewinds its restored %s at %s s",
        server.name(),
        local,
        now());
    if (local.isUsable() && !local.corrupt && belongsToLineage(local)) {
      Optional<WalRecord> held = local.flushed.lastSharedWith(newest);
      require(
          held.filter(it -> !result.flushed.includes(it)).isEmpty()
              && !(rewinding && record.names(server.name()) && local.substitutedAt.isEmpty()),
          "%s replaces its %s by %s at %s s, although it is named or the commit %s is acknowledged",
          server.name(),
          local,
          result,
          now(),
          newest);
    }
  }

  private String now() {
    return Time.text(database.now());
  }
}
