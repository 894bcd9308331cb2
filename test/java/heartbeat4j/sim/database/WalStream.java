package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;

import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.Requirement;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A replication connection, with the primary's WAL sender and the replica's WAL receiver. Like
 * PostgreSQL, it compares only timeline numbers and offsets, never the records themselves.
 */
final class WalStream {
  /** A replica that is further behind needs several transfers. */
  private static final long TRANSFER_BYTES_MAX = 20_000;

  private final SimulatedDatabase database;
  private final SimulatedServer primary;
  private final SimulatedServer replica;

  /** The replica is beyond the fork. It is shown as streaming until it notices that. */
  private final boolean diverged;

  private SimulatedServer.Setting setting;
  private boolean caughtUp;
  private long sent;
  private long confirmed;
  private long replayed;

  /** Set while a transfer and its confirmation are under way. */
  private boolean transferring;

  private long contactAt;

  private WalStream(
      SimulatedDatabase database, SimulatedServer primary, SimulatedServer replica, long forkAt) {
    this.database = database;
    this.primary = primary;
    this.replica = replica;
    this.diverged = replica.flushedOffset() > forkAt;
    this.setting = primary.loadedSetting();
    this.sent = Math.min(forkAt, replica.flushedOffset());
    this.contactAt = database.now();
  }

  /** Empty if the primary refuses the replica's position. */
  static Optional<WalStream> open(
      SimulatedDatabase database, SimulatedServer primary, SimulatedServer replica) {
    DataDirectory ours = replica.directory();
    DataDirectory theirs = primary.directory();
    Timeline timeline = theirs.flushed.timeline();
    if (!ours.systemId.equals(theirs.systemId)) {
      return Optional.empty();
    }
    ours.highestTimeline = Math.max(ours.highestTimeline, timeline.number());
    long start = ours.flushed.end();
    return timeline
        .endOf(ours.flushed.timeline().number())
        .filter(fork -> fork < start || start <= theirs.flushed.end())
        .filter(fork -> Math.min(fork, start) >= theirs.keptFrom)
        .map(fork -> new WalStream(database, primary, replica, fork));
  }

  boolean leadsTo(String address) {
    return primary.address().equals(address);
  }

  boolean hasConfirmed(WalRecord record) {
    return confirmed >= record.end();
  }

  void load(SimulatedServer.Setting changed) {
    setting = changed;
    releaseCommits();
  }

  DatabaseState.Session session() {
    return new DatabaseState.Session(
        replica.name(), caughtUp, isSynchronous(), sent, confirmed, replayed, OptionalLong.empty());
  }

  private boolean isSynchronous() {
    return caughtUp
        && confirmed > 0
        && setting.requirement().equals(new Requirement.Replica(replica.name()));
  }

  /** One side ends the connection; the network may keep that from the other. */
  void close(SimulatedServer side) {
    side.disconnect(this);
    if (database.areConnected(primary, replica)) {
      primary.disconnect(this);
      replica.disconnect(this);
    }
  }

  void tickSender() {
    if (isOpen() && replica.isWorking()) {
      contactAt = database.now();
      send();
    } else if (hasTimedOut() || isReset(replica, replica.hasReceiver(this))) {
      primary.disconnect(this);
    }
  }

  void tickReceiver() {
    if (hasTimedOut() || isReset(primary, primary.hasSender(this))) {
      replica.disconnect(this);
    }
  }

  /** A host without power sends no reset, and is not told apart from one without a server. */
  private boolean isReset(SimulatedServer peer, boolean knowsConnection) {
    return !knowsConnection && peer.isWorking() && database.areConnected(primary, replica);
  }

  private boolean hasTimedOut() {
    return database.now() - contactAt > database.connectionTimeoutNanos();
  }

  private boolean isOpen() {
    return primary.hasSender(this)
        && replica.hasReceiver(this)
        && database.areConnected(primary, replica);
  }

  /** Sends what the primary has flushed, or asks for the replica's positions if they are old. */
  void send() {
    long target = primary.flushedOffset();
    if (transferring
        || !isOpen()
        || replica.host().lasts(replica.host().receiverHeldUntil)
        || (caughtUp && confirmed == target && replayed == replica.replayedOffset())) {
      return;
    }
    if (sent < primary.directory().keptFrom && !diverged) {
      close(primary);
      return;
    }
    transferring = true;
    if (diverged) {
      caughtUp = true;
      confirm(replica.flushedOffset());
      replica.later(database.duration(150 * MILLISECOND), () -> close(replica));
      return;
    }
    WalRecord log = primary.directory().flushed;
    long limit = sent + TRANSFER_BYTES_MAX;
    long offset = Math.min(target, limit);
    sent = offset;
    caughtUp |= offset == target;
    replica.later(database.latency(primary, replica), () -> receive(log.upTo(offset), offset));
  }

  private void receive(WalRecord record, long offset) {
    if (!replica.hasReceiver(this) || !database.areConnected(primary, replica)) {
      transferring = false;
      return;
    }
    DataDirectory directory = replica.directory();
    directory.corrupt |= !record.includes(directory.written);
    directory.written = record;
    replica.onDisk(
        database.duration(2 * MILLISECOND),
        () -> {
          if (replica.hasReceiver(this)) {
            replica.onReceived(record, offset - record.end());
            database.ledger().onReceived(replica, caughtUp);
            confirm(offset);
          }
        });
  }

  /** A confirmation that is under way arrives even if the replica has failed or been promoted. */
  private void confirm(long offset) {
    long replayedThen = replica.replayedOffset();
    primary.later(
        database.latency(replica, primary),
        () -> {
          transferring = diverged;
          if (primary.hasSender(this) && database.areConnected(primary, replica)) {
            confirmed = offset;
            replayed = replayedThen;
            releaseCommits();
            if (sent < primary.flushedOffset()) {
              send();
            }
          }
        });
  }

  private void releaseCommits() {
    if (isSynchronous() && primary.hasSender(this)) {
      primary.onConfirmed(confirmed, setting.overridden());
    }
  }
}
