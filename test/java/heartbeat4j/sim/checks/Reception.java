package heartbeat4j.sim.checks;

import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.HashMap;
import java.util.Map;

/** Records which heartbeats have reached which daemon. */
public final class Reception {
  private static final long NEVER = Long.MIN_VALUE / 4;

  /** A heartbeat that arrives later than this is taken to be a retransmission. */
  private static final long LATE = Time.SECOND;

  /** Allows for clock drift. */
  private static final double DRIFT_FACTOR = 0.998;

  /** One direction between two machines. */
  private static final class Path {
    long newest;
    long newestArrivedAt = NEVER;
    long receivedAt = NEVER;
    long aliveAt = NEVER;
    long timedOutAt = NEVER;

    /** As {@link #receivedAt} and {@link #timedOutAt}, whether or not a daemon ran there. */
    long reachedHostAt;

    long hostTimedOutAt = NEVER;
  }

  private final World world;
  private final Map<Integer, Long> lastSent = new HashMap<>();
  private final Map<Integer, Long> fencedAt = new HashMap<>();
  private final Map<Integer, Path> paths = new HashMap<>();
  private final Map<Long, Long> sentAt = new HashMap<>();

  Reception(World world) {
    this.world = world;
  }

  void onHeartbeatSent(Machine from, long heartbeat) {
    sentAt.put(heartbeat, world.now());
    lastSent.put(from.index(), world.now());
  }

  /** Whether the machine has sent a heartbeat within deadtime. */
  boolean isSending(Machine machine) {
    return world.now() - lastSent.getOrDefault(machine.index(), NEVER) < deadtime();
  }

  /**
   * Records an arrival. A heartbeat that is not the newest is ignored; one that is older than
   * deadtime is a replay, and no evidence that its sender is alive.
   */
  void onHeartbeatReceived(Machine by, Machine from, long heartbeat) {
    Path path = path(by, from);
    if (heartbeat <= path.newest) {
      return;
    }
    path.newest = heartbeat;
    path.newestArrivedAt = world.now();
    if (hasTimedOutSince(by, from, world.now())) {
      path.timedOutAt = world.now();
    }
    long age = world.now() - sentAt.getOrDefault(heartbeat, world.now());
    if (age <= deadtime()) {
      path.receivedAt = world.now();
    }
    // One from the sender's previous generation is rejected once the new one is known.
    boolean fresh =
        age <= Math.min(LATE, deadtime()) && world.now() - age > from.generationStartedAt();
    path.aliveAt = Math.max(path.aliveAt, fresh ? world.now() : world.now() - age);
  }

  /** Records that a heartbeat has crossed the network; a retransmission does not count. */
  void onHeartbeatReachedHost(Machine host, Machine from, long heartbeat) {
    if (world.now() - sentAt.getOrDefault(heartbeat, world.now()) > LATE) {
      return;
    }
    Path path = path(host, from);
    if (world.now() - path.reachedHostAt >= deadtime() * DRIFT_FACTOR) {
      path.hostTimedOutAt = world.now();
    }
    path.reachedHostAt = world.now();
  }

  void onDaemonStarted(Machine machine) {
    for (Machine other : world.machines()) {
      Path path = path(machine, other);
      path.receivedAt = world.clusterSetup().isMultiNode() ? NEVER : world.now();
      path.aliveAt = path.receivedAt;
    }
  }

  public void onFenced(Machine machine) {
    fencedAt.put(machine.index(), world.now());
  }

  /**
   * Whether the victim was fenced, and no later heartbeat of it has reached the observer or a node
   * that the observer receives. The observer then cannot know that the victim has booted again.
   */
  public boolean isSilentSinceFenced(Machine observer, Machine victim) {
    Long fenced = fencedAt.get(victim.index());
    return fenced != null
        && world.others(victim).stream()
            .filter(it -> it.equals(observer) || silence(observer, it) < deadtime())
            .allMatch(it -> sentAt.getOrDefault(path(it, victim).newest, NEVER) <= fenced);
  }

  /** The time since the last heartbeat arrived. */
  long silence(Machine by, Machine of) {
    return world.now() - path(by, of).receivedAt;
  }

  /** The same, except that a retransmitted heartbeat counts from when it was first sent. */
  long sinceAlive(Machine by, Machine of) {
    return world.now() - path(by, of).aliveAt;
  }

  /**
   * As {@link #silence}, but a heartbeat that was delayed by more than deadtime counts from when it
   * was sent. Its vote can still be valid, because the vote timeout can be longer than deadtime.
   */
  long sinceLastVote(Machine by, Machine of) {
    return Math.min(silence(by, of), sinceAlive(by, of));
  }

  /** As {@link #silence}, but counts a replayed heartbeat that is new to the receiver. */
  long apparentSilence(Machine by, Machine of) {
    return Math.min(silence(by, of), world.now() - path(by, of).newestArrivedAt);
  }

  /** At that time or later, a daemon had been without heartbeats from the other for deadtime. */
  boolean hasTimedOutSince(Machine by, Machine of, long since) {
    long silent = Math.min(sinceAlive(by, of), world.now() - by.startedAt());
    return silent >= deadtime() * DRIFT_FACTOR || path(by, of).timedOutAt >= since;
  }

  /** As {@link #hasTimedOutSince} for a host, whose silence outlasts a restart of its daemon. */
  boolean hasHostTimedOutSince(Machine host, Machine of, long since) {
    Path path = path(host, of);
    return world.now() - path.reachedHostAt >= deadtime() * DRIFT_FACTOR
        || path.hostTimedOutAt >= since;
  }

  private Path path(Machine by, Machine from) {
    return paths.computeIfAbsent(
        by.index() * world.clusterSetup().size() + from.index(), _ -> new Path());
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }
}
