package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DataOrigin;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A model of one PostgreSQL server, which knows nothing of the replication rules and outlives the
 * daemon. As in PostgreSQL, the checkpointer's copy of the requirement decides whether a commit
 * waits, and each WAL sender's own copy decides whether it releases commits.
 */
public final class SimulatedServer {
  /** Further clients are refused while so many commits wait. */
  private static final int CLIENTS_MAX = 6;

  /** After this time, a clean shutdown becomes an immediate one. */
  private static final long SHUTDOWN_LIMIT = 3 * SECOND;

  private enum Phase {
    STOPPED,
    STARTING,
    READY,
    PROMOTING,
    STOPPING
  }

  /** The requirement as one of the server's processes has loaded it. */
  record Setting(Requirement requirement, boolean overridden) {}

  private record Commit(WalRecord record, long since) {}

  private final SimulatedDatabase database;
  private final NodeName name;
  private final HostConditions host;
  private final List<Commit> waiting = new ArrayList<>();
  private final SortedMap<NodeName, WalStream> senders = new TreeMap<>();
  private Optional<WalStream> receiver = Optional.empty();
  private DataDirectory directory = DataDirectory.empty();
  private Phase phase = Phase.STOPPED;

  /** Rises when the processes end, which cancels their scheduled work. */
  private long incarnation;

  private Setting loaded = new Setting(Requirement.BLOCKED, false);
  private Setting inCheckpointer = loaded;

  /**
   * Commits up to this offset do not wait. Any synchronous sender raises it, and none lowers it.
   */
  private long releasedUpTo;

  /** The part of {@link #releasedUpTo} that senders have reported without an override. */
  private long properlyReleasedUpTo;

  /** How many bytes of an incomplete record are flushed after the last complete one. */
  private long partialBytes;

  /**
   * Set when a commit completes, and cleared by the inspection that updates {@link #lastCommit}.
   */
  private boolean committed;

  private long lastCommit;
  private WalRecord replayed = directory.flushed;
  private long hungUntil;
  private boolean keepsMoreLog;
  private long checkpointerPausedUntil;
  private long portBlockedUntil;
  private long recoveryEndsAt;
  private long replayedAt;
  private long diskHangsSince;
  private long diskHangsUntil;

  /** Set while killed processes are stuck in a write, which they complete when the disk returns. */
  private boolean hasSurvivors;

  /** It keeps the server from streaming. A test sets it, and a comparison clears it. */
  private boolean awaitsRestOfRecord;

  SimulatedServer(SimulatedDatabase database, NodeName name) {
    this.database = database;
    this.name = name;
    this.host = new HostConditions(database);
  }

  HostConditions host() {
    return host;
  }

  public NodeName name() {
    return name;
  }

  String address() {
    return name + ":5432";
  }

  DataDirectory directory() {
    return directory;
  }

  void replaceDirectory(DataDirectory other) {
    crash();
    directory = other;
  }

  boolean isRunning() {
    return phase != Phase.STOPPED;
  }

  public boolean isRunningAsPrimary() {
    return isRunning() && directory.data == Data.PRIMARY;
  }

  /** Whether its processes get to run. */
  boolean isWorking() {
    return isRunning() && database.now() >= hungUntil && database.surroundings().isAwake(name);
  }

  boolean acceptsWrites() {
    return phase == Phase.READY && directory.data == Data.PRIMARY && isWorking();
  }

  boolean isPortBlocked() {
    return database.now() < portBlockedUntil;
  }

  long incarnation() {
    return incarnation;
  }

  Setting loadedSetting() {
    return loaded;
  }

  long flushedOffset() {
    return directory.flushed.end() + partialBytes;
  }

  long replayedOffset() {
    return replayed.end();
  }

  /** For how long the oldest waiting commit has waited. */
  long waitedNanos() {
    return waiting.isEmpty() ? 0 : database.now() - waiting.getFirst().since();
  }

  /** Runs the task in one of the server's processes, unless they end first. */
  void later(long delay, Runnable task) {
    long current = incarnation;
    database.schedule(
        delay,
        () -> {
          if (current == incarnation && isWorking()) {
            task.run();
          } else if (current == incarnation && isRunning()) {
            later(100 * MILLISECOND, task);
          }
        });
  }

  /** As {@link #later}, for a task that writes to the data's disk. */
  void onDisk(long delay, Runnable task) {
    later(
        delay,
        () -> {
          if (diskHangs()) {
            onDisk(100 * MILLISECOND, task);
          } else {
            task.run();
          }
        });
  }

  boolean diskHangs() {
    return database.now() < diskHangsUntil || hasSurvivors;
  }

  /** Whether the driver's probe has noticed the hang. */
  boolean isDiskHangKnown() {
    return diskHangs() && database.now() >= diskHangsSince + DatabaseState.DISK_HANG_TIME.toNanos();
  }

  private boolean isLogBlocked() {
    return diskHangs() && directory.written.end() > directory.flushed.end();
  }

  // ---- start and stop ----

  /** Returns whether it runs afterwards. */
  boolean start() {
    if (isRunning() || !directory.isUsable() || diskHangs()) {
      return isRunning();
    }
    phase = Phase.STARTING;
    loaded = storedSetting();
    inCheckpointer = loaded;
    replayed = directory.flushed;
    database.trace(name, "server starts with " + directory);
    if (directory.data == Data.PRIMARY) {
      onBecomingPrimary();
    }
    recoveryEndsAt = database.now() + host.recoveryNanos;
    onDisk(database.duration(100 * MILLISECOND), this::finishStart);
    return true;
  }

  /** An operator or the boot sequence starts it, unless its directory has been replaced. */
  public void startByHand() {
    if (directory.substitutedAt.isEmpty() && start()) {
      database.trace(name, "SERVER IS STARTED by hand");
    }
  }

  private void finishStart() {
    if (phase == Phase.STARTING
        && (host.lasts(recoveryEndsAt) || host.lasts(host.recoveryHangsUntil))) {
      onDisk(200 * MILLISECOND, this::finishStart);
    } else if (phase == Phase.STARTING) {
      phase = Phase.READY;
      if (directory.data == Data.PRIMARY) {
        writeCheckpoint();
      }
    }
  }

  private void onBecomingPrimary() {
    database.ledger().onBecomingPrimary(this);
    database.surroundings().onRoleChanged(name);
  }

  /** Begins a fast shutdown: the clients get no answer, and the replicas get all of the log. */
  void shutDown() {
    if (!isRunning() || phase == Phase.STOPPING) {
      return;
    }
    phase = Phase.STOPPING;
    waiting.clear();
    long current = incarnation;
    database.schedule(
        SHUTDOWN_LIMIT,
        () -> {
          if (current == incarnation) {
            crash();
          }
        });
    onDisk(
        database.duration(20 * MILLISECOND),
        () -> {
          if (directory.data == Data.PRIMARY) {
            writeCheckpoint();
          }
          exitOnceReplicated();
        });
  }

  private void exitOnceReplicated() {
    if (senders.values().stream().allMatch(it -> it.hasConfirmed(directory.flushed))) {
      crash();
    } else {
      later(20 * MILLISECOND, this::exitOnceReplicated);
    }
  }

  /** Ends the processes. The kernel closes their connections, and keeps what they have written. */
  public void crash() {
    if (isRunning() && diskHangs()) {
      hasSurvivors = true;
      completeWriteLater(directory, directory.written);
    } else {
      directory.flushed = directory.written;
    }
    List.copyOf(senders.values()).forEach(it -> it.close(this));
    receiver.ifPresent(it -> it.close(this));
    powerCut();
  }

  /** It overwrites whatever the log holds by then. */
  private void completeWriteLater(DataDirectory target, WalRecord record) {
    if (database.now() < diskHangsUntil) {
      database.schedule(100 * MILLISECOND, () -> completeWriteLater(target, record));
    } else {
      target.written = record;
      target.flushed = record;
      hasSurvivors = false;
    }
  }

  /** The peers notice nothing until their timeouts. */
  public void powerCut() {
    boolean wasPrimary = isRunningAsPrimary();
    if (isRunning()) {
      database.trace(name, "server ends with " + directory);
    }
    directory.written = directory.flushed;
    phase = Phase.STOPPED;
    incarnation++;
    waiting.clear();
    senders.clear();
    receiver = Optional.empty();
    committed = false;
    lastCommit = 0;
    releasedUpTo = 0;
    properlyReleasedUpTo = 0;
    partialBytes = 0;
    hungUntil = 0;
    host.onServerEnded();
    if (wasPrimary) {
      database.surroundings().onRoleChanged(name);
    }
  }

  /** Returns whether the request was accepted. The replica first replays all that it has. */
  boolean promote() {
    if (phase == Phase.PROMOTING) {
      host.replayHeldUntil = 0;
    } else if (phase == Phase.READY && directory.data == Data.REPLICA) {
      phase = Phase.PROMOTING;
      onDisk(database.duration(5 * MILLISECOND), this::leaveUpstream);
    }
    return phase == Phase.PROMOTING || phase == Phase.READY;
  }

  private void leaveUpstream() {
    receiver.ifPresent(it -> it.close(this));
    directory.flushed = directory.written;
    partialBytes = 0;
    onDisk(database.duration(60 * MILLISECOND), this::finishPromotion);
  }

  private void finishPromotion() {
    if (phase != Phase.PROMOTING) {
      return;
    }
    if (host.lasts(host.replayHeldUntil)) {
      onDisk(100 * MILLISECOND, this::finishPromotion);
      return;
    }
    if (host.lasts(host.promotionFailsUntil)) {
      crash();
      return;
    }
    database.ledger().onBecomingPrimary(this);
    phase = Phase.READY;
    directory.beginTimelineAfter(0);
    database.trace(name, "server is promoted at " + directory.flushed);
    database.surroundings().onRoleChanged(name);
  }

  // ---- settings ----

  private Setting storedSetting() {
    Requirement inForce = directory.override.orElse(directory.requirement);
    return new Setting(inForce, !inForce.equals(directory.requirement));
  }

  /** Each process loads the files in its own time. */
  void reload() {
    later(
        0,
        () -> {
          loaded = storedSetting();
          later(database.duration(5 * MILLISECOND), this::reloadCheckpointer);
          for (WalStream sender : senders.values()) {
            later(database.duration(5 * MILLISECOND), () -> sender.load(loaded));
          }
          receiver.filter(it -> !it.leadsTo(directory.upstream)).ifPresent(it -> it.close(this));
        });
  }

  private void reloadCheckpointer() {
    inCheckpointer(() -> {
      inCheckpointer = loaded;
      releaseCommits();
    });
  }

  private void inCheckpointer(Runnable task) {
    if (database.now() < checkpointerPausedUntil || diskHangs()) {
      later(100 * MILLISECOND, () -> inCheckpointer(task));
    } else {
      task.run();
    }
  }

  /** The checkpointer loads a pending setting before it begins a checkpoint. */
  void checkpoint(Runnable whenDone) {
    later(
        database.duration(30 * MILLISECOND),
        () ->
            inCheckpointer(() -> {
              reloadCheckpointer();
              if (acceptsWrites()) {
                writeCheckpoint();
              }
              whenDone.run();
            }));
  }

  private void writeCheckpoint() {
    directory.written = directory.written.append(120);
    flush(directory.written);
  }

  // ---- commits ----

  /** A client commits a transaction of that size. */
  void commit(long bytes) {
    if (!acceptsWrites() || waiting.size() >= CLIENTS_MAX || isLogBlocked()) {
      return;
    }
    WalRecord record = directory.written.append(bytes);
    directory.written = record;
    onDisk(
        database.duration(2 * MILLISECOND),
        () -> {
          flush(record);
          if (phase == Phase.READY) {
            waiting.add(new Commit(record, database.now()));
            releaseCommits();
          }
        });
  }

  /** A client commits with synchronous_commit = off, and the WAL writer flushes that later. */
  void commitWithoutWaiting(long bytes) {
    if (acceptsWrites() && !diskHangs()) {
      WalRecord record = directory.written.append(bytes);
      directory.written = record;
      committed = true;
      database.ledger().onCompletedWithoutWaiting(record);
      onDisk(database.duration(200 * MILLISECOND), () -> flush(record));
    }
  }

  /** An open transaction writes a large record, of which the WAL writer flushes only a part. */
  void writeWithoutCommit(long bytes) {
    if (acceptsWrites() && waiting.size() < CLIENTS_MAX && !diskHangs()) {
      flush(directory.written);
      WalRecord record = directory.written.append(bytes);
      directory.written = record;
      partialBytes = bytes / 2;
      List.copyOf(senders.values()).forEach(WalStream::send);
      onDisk(database.duration(600 * MILLISECOND), () -> flush(record));
    }
  }

  private void flush(WalRecord record) {
    if (record.end() > directory.flushed.end()) {
      directory.flushed = record;
      partialBytes = 0;
      List.copyOf(senders.values()).forEach(WalStream::send);
    }
  }

  /** A sender that considers itself synchronous has received this flush position. */
  void onConfirmed(long offset, boolean overridden) {
    releasedUpTo = Math.max(releasedUpTo, offset);
    properlyReleasedUpTo = Math.max(properlyReleasedUpTo, overridden ? 0 : offset);
    releaseCommits();
  }

  private void releaseCommits() {
    boolean waits = !inCheckpointer.requirement().equals(Requirement.NOBODY);
    for (Commit commit : List.copyOf(waiting)) {
      long end = commit.record().end();
      if (!waits || end <= releasedUpTo) {
        waiting.remove(commit);
        committed = true;
        boolean overridden = end > properlyReleasedUpTo && (waits || inCheckpointer.overridden());
        database.ledger().onAcknowledged(this, commit.record(), overridden);
      }
    }
  }

  // ---- streaming ----

  /** Keeps the connections alive, and lets a replica connect. */
  void tick() {
    if (!isWorking()) {
      return;
    }
    if (!senders.isEmpty()) {
      List.copyOf(senders.values()).forEach(WalStream::tickSender);
    }
    receiver.ifPresent(WalStream::tickReceiver);
    if (receiver.isEmpty()
        && phase == Phase.READY
        && directory.data == Data.REPLICA
        && !awaitsRestOfRecord
        && !diskHangs()) {
      database.findPrimary(this, directory.upstream).ifPresent(this::connect);
    }
  }

  private void connect(SimulatedServer primary) {
    directory.flushed = directory.written;
    partialBytes = 0;
    receiver = WalStream.open(database, primary, this);
    receiver.ifPresent(it -> {
      primary.senders.put(name, it);
      it.send();
    });
  }

  boolean hasSender(WalStream stream) {
    return senders.containsValue(stream);
  }

  boolean hasReceiver(WalStream stream) {
    return receiver.isPresent() && receiver.get().equals(stream);
  }

  void disconnect(WalStream stream) {
    senders.values().remove(stream);
    receiver = receiver.filter(it -> !it.equals(stream));
  }

  /** The receiver has flushed the log up to the record, and so many bytes of the next one. */
  void onReceived(WalRecord record, long moreBytes) {
    directory.flushed = record;
    partialBytes = moreBytes;
    later(database.duration(10 * MILLISECOND), () -> replay(record));
  }

  private void replay(WalRecord record) {
    if (!host.lasts(host.replayHeldUntil) && record.end() > replayed.end()) {
      replayed = record;
      replayedAt = database.now();
    }
  }

  /** A query on the replica conflicts with the replay until that time. */
  void holdReplayUntil(long time) {
    if (phase == Phase.READY && directory.data == Data.REPLICA) {
      host.replayHeldUntil = time;
      replayedAt = database.now();
      later(time - database.now(), () -> replay(directory.flushed));
    }
  }

  // ---- inspection ----

  DatabaseState inspect() {
    var hang =
        new UnmetCondition(UnmetCondition.Kind.DISK_HANGS, "of a simulated fault", "repair it");
    return isDiskHangKnown() ? inspectServer().withHangingDisk(hang) : inspectServer();
  }

  private DatabaseState inspectServer() {
    Activity activity =
        switch (phase) {
          case STOPPED -> Activity.STOPPED;
          case STARTING, STOPPING -> isWorking() ? Activity.BUSY : Activity.UNRESPONSIVE;
          case READY, PROMOTING -> isWorking() ? Activity.READY : Activity.UNRESPONSIVE;
        };
    if (activity == Activity.READY && host.lasts(host.sessionsRefusedUntil)) {
      activity = Activity.INACCESSIBLE;
    }
    boolean ready = activity == Activity.READY;
    boolean known =
        directory.isUsable() && activity != Activity.BUSY && activity != Activity.UNRESPONSIVE;
    boolean stalled =
        ready && host.lasts(host.replayHeldUntil) && database.now() > replayedAt + 10 * SECOND;
    boolean replica = directory.data == Data.REPLICA;
    WalRecord secured = ready && replica ? replayed : directory.flushed;
    return new DatabaseState(
        directory.data,
        activity,
        directory.systemId,
        known
            ? new LogPosition(directory.flushed.timeline().number(), flushedOffset())
            : LogPosition.NONE,
        known ? secured.position() : LogPosition.NONE,
        address(),
        replica ? directory.upstream : "",
        // Newer releases of PostgreSQL keep a receiver connected that is ahead of its primary.
        ready && (receiver.isPresent() || awaitsRestOfRecord),
        ready && !replica ? Optional.of(inspectPrimary()) : Optional.empty(),
        host.report(isRunning(), stalled),
        isRunning() ? Math.min(database.now(), recoveryEndsAt) : 0,
        keepsMoreLog ? 1L << 34 : 0,
        new DataOrigin(
            directory.replaced && directory.isUsable(),
            known ? directory.flushed.timeline().forks() : List.of()));
  }

  void keepLog(boolean more) {
    keepsMoreLog = more;
  }

  /** The bound is not simulated: {@link #recycleLog} stands for a log that has exceeded it. */
  boolean keepsMoreLog() {
    return keepsMoreLog;
  }

  private DatabaseState.Primary inspectPrimary() {
    lastCommit = committed ? directory.written.end() : lastCommit;
    committed = false;
    return new DatabaseState.Primary(
        loaded.requirement(),
        waiting.size(),
        waiting.isEmpty() ? 0 : waiting.getFirst().record().end(),
        lastCommit,
        senders.values().stream().map(WalStream::session).toList(),
        Optional.empty());
  }

  // ---- faults ----

  /** All its processes stop running until that time, or until they are killed. */
  public void hangUntil(long time) {
    hungUntil = isRunning() ? time : 0;
  }

  /** Every write to its data waits until that time, and a process that waits cannot be killed. */
  void hangDiskUntil(long time) {
    diskHangsSince = diskHangs() ? diskHangsSince : database.now();
    diskHangsUntil = time;
  }

  void pauseCheckpointerUntil(long time) {
    checkpointerPausedUntil = time;
  }

  /** It waits for the rest of a record that no primary has, also after a restart. */
  void awaitRestOfRecord() {
    awaitsRestOfRecord = true;
  }

  /** The comparison of a running replica lets the primary write past such a record. */
  void onFoundToFollow() {
    awaitsRestOfRecord &= !isRunning();
  }

  /** Its files are deleted, but its processes continue. */
  void emptyDirectory() {
    directory = DataDirectory.empty();
  }

  /** A firewall drops its replication traffic until that time. */
  void blockPortUntil(long time) {
    portBlockedUntil = time;
  }

  /** ALTER SYSTEM, followed by a reload. */
  void override(Requirement requirement) {
    if (phase == Phase.READY && isWorking()) {
      directory.override = Optional.of(requirement);
      reload();
    }
  }

  /** Recycles all of the log that the server itself no longer needs. */
  void recycleLog() {
    if (phase == Phase.READY) {
      directory.keptFrom = directory.flushed.end();
    }
  }

  /** As an upgrade of its package does: it stops the server, and replaces the program. */
  void upgradeUntil(long time) {
    shutDown();
    host.packageChangingUntil = time;
  }

  void heal() {
    host.heal();
    recoveryEndsAt = Math.min(recoveryEndsAt, database.now());
    if (phase == Phase.READY && directory.data == Data.REPLICA) {
      replay(directory.flushed);
    }
    hungUntil = 0;
    diskHangsUntil = 0;
    checkpointerPausedUntil = 0;
    portBlockedUntil = 0;
  }
}
