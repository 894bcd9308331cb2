package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.sim.sabotage.ForgedAcknowledgements;
import heartbeat4j.sim.sabotage.ForgedHealth;
import heartbeat4j.sim.sabotage.ForgedResourceLists;
import heartbeat4j.sim.sabotage.ForgedVotes;
import heartbeat4j.sim.sabotage.Forger;
import heartbeat4j.sim.sabotage.Sabotage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/**
 * The network between the machines. On each link and in each direction, packets are lost, delayed
 * by an exponentially distributed time (and so reordered), duplicated, corrupted and replayed.
 * Paths can be cut in one or both directions, and can hold their packets for any length of time.
 */
public final class SimulatedNetwork {
  /** Packets kept for replaying; at the bound a random one is replaced. */
  private static final int STORED_PACKETS_MAX = 300;

  private static final byte[] HEARTBEAT = "t=status".getBytes(StandardCharsets.US_ASCII);

  /** IPv6 and UDP. */
  private static final int HEADER_BYTES = 48;

  private record Path(int from, int to, int link) implements Comparable<Path> {
    @Override
    public int compareTo(Path other) {
      return Integer.compare(index(), other.index());
    }

    private int index() {
      return (from * 16 + to) * 16 + link;
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record StoredPacket(int from, byte[] packet, long heartbeat) {}

  /** Packets that are sent before {@code until} take {@code nanos} longer. */
  private record Lag(long nanos, long until) {}

  private final World world;
  private final Random random;
  private final Forger forger;
  private final ForgedVotes votes;
  private final ForgedHealth health;
  private final ForgedResourceLists resourceLists;
  private final ForgedAcknowledgements acknowledgements;
  private final TreeMap<Path, Long> cutUntil = new TreeMap<>();
  private final TreeMap<Path, Lag> lags = new TreeMap<>();
  private final TreeMap<Path, Integer> toLose = new TreeMap<>();
  private final List<StoredPacket> storedPackets = new ArrayList<>();
  private Faults faults;
  private boolean unicast;
  private long healings;
  private int mtu = Integer.MAX_VALUE;

  SimulatedNetwork(World world, Faults faults, Random random) {
    this.world = world;
    this.faults = faults;
    this.random = random;
    this.forger = world.forger();
    this.votes = new ForgedVotes(world, forger);
    this.health = new ForgedHealth(world, forger);
    this.resourceLists = new ForgedResourceLists(world, forger);
    this.acknowledgements = new ForgedAcknowledgements(world, forger);
  }

  /** Ends all cuts, lags and random packet faults. Packets that a lag still holds are lost. */
  public void heal() {
    faults = Faults.NONE;
    cutUntil.clear();
    lags.clear();
    healings++;
  }

  /** Larger datagrams are dropped from now on, also after {@link #heal}. */
  public void dropFragments(int bytesMax) {
    mtu = bytesMax;
  }

  /** From now on, a machine sends only to the members in the ha.cf that it has loaded. */
  public void useUnicast() {
    unicast = true;
  }

  private boolean isDestination(int from, int to) {
    Machine receiver = world.machines().get(to);
    return !unicast
        || world
            .machines()
            .get(from)
            .loadedFile()
            .filter(it -> it.nodes().contains(receiver.name()))
            .isPresent();
  }

  int links() {
    return world.linkCount();
  }

  public void cut(int from, int to, int link, long until) {
    cutUntil.merge(new Path(from, to, link), until, Math::max);
  }

  /** Delays the packets that are sent before that time; later ones overtake them. */
  public void lag(int from, int to, int link, long nanos, long until) {
    lags.put(new Path(from, to, link), new Lag(nanos, until));
  }

  /** The next packets on this path are lost, on all links. */
  public void lose(int from, int to, int packets) {
    for (int link = 0; link < links(); link++) {
      toLose.put(new Path(from, to, link), packets);
    }
  }

  private boolean consumeLoss(Path path) {
    int left = toLose.getOrDefault(path, 0);
    if (left > 0) {
      toLose.put(path, left - 1);
    }
    return left > 0;
  }

  /** Replays every stored packet of this sender. */
  public void replayAll(int from) {
    captureReplays(from).forEach(Runnable::run);
  }

  /** For each packet of this sender that is stored now, a task that replays it. */
  public List<Runnable> captureReplays(int from) {
    return storedPackets.stream()
        .filter(old -> old.from() == from)
        .<Runnable>map(old -> () -> replay(old))
        .toList();
  }

  /** Whether at least one link of that path is up. */
  public boolean reaches(int from, int to) {
    for (int link = 0; link < links(); link++) {
      if (!isCut(new Path(from, to, link))) {
        return true;
      }
    }
    return false;
  }

  /** A replica connects on the first link only. */
  public boolean reachesOnFirstLink(int from, int to) {
    return !isCut(new Path(from, to, 0));
  }

  public long lagOnFirstLink(int from, int to) {
    Lag lag = lags.get(new Path(from, to, 0));
    return lag == null || world.now() >= lag.until() ? 0 : lag.nanos();
  }

  /** Whether no fault has been injected since the last healing. */
  public boolean isFaultless() {
    return faults.equals(Faults.NONE) && cutUntil.isEmpty() && lags.isEmpty();
  }

  private boolean isCut(Path path) {
    return cutUntil.getOrDefault(path, 0L) > world.now();
  }

  /**
   * Sends on all links.
   *
   * @param heartbeat numbers the sender's heartbeats, so that the verifier knows which one came; 0
   *     for anything else
   */
  void send(int from, byte[] packet, long heartbeat) {
    if (packet.length + HEADER_BYTES > mtu) {
      return;
    }
    acknowledgements.recordSent(from, packet);
    for (int link = 0; link < links(); link++) {
      for (int to = 0; to < world.machines().size(); to++) {
        if (to != from && isDestination(from, to)) {
          send(new Path(from, to, link), packet, heartbeat);
        }
      }
    }
    if (world.sabotage() == Sabotage.REPLAYS_ARE_RENUMBERED) {
      forger.recordSent(from, packet);
    }
    remember(from, packet, heartbeat);
    if (random.nextDouble() < faults.replays() && !storedPackets.isEmpty()) {
      replay(storedPackets.get(random.nextInt(storedPackets.size())));
    }
  }

  /** Sends to the machine with that address, unless it is a destination anyway. */
  void sendToUnlisted(int from, LinkName link, String address, byte[] packet, long heartbeat) {
    for (int to = 0; to < world.machines().size(); to++) {
      for (int index = 0; index < links(); index++) {
        if (!isDestination(from, to)
            && SimulatedAddresses.source(to).equals(address)
            && world.linkName(index).equals(link)) {
          send(new Path(from, to, index), packet, heartbeat);
        }
      }
    }
  }

  /** A packet that fails authentication does not count as a received heartbeat. */
  private long heartbeatIfAuthentic(Path path, long heartbeat) {
    if (world.machines().get(path.from()).keyring().isEmpty()
        && world.machines().get(path.to()).keyring().isEmpty()) {
      return heartbeat;
    }
    int signing = world.keyringOf(path.from()).signingNumber();
    return world.keyringOf(path.to()).keys().stream().anyMatch(it -> it.number() == signing)
        ? heartbeat
        : 0;
  }

  private void send(Path path, byte[] packet, long heartbeat) {
    if (isCut(path) || consumeLoss(path) || random.nextDouble() < faults.loss()) {
      return;
    }
    byte[] outgoing =
        votes.forge(
            path.from(),
            path.to(),
            acknowledgements.forge(path.to(), health.forge(resourceLists.forge(packet))));
    boolean damaged = random.nextDouble() < faults.flips();
    deliver(path, damaged ? corrupt(outgoing) : outgoing, damaged ? 0 : heartbeat);
    if (random.nextDouble() < faults.duplicates()) {
      deliver(path, outgoing, heartbeat);
    }
  }

  private void deliver(Path path, byte[] packet, long heartbeat) {
    Lag lag = lags.get(path);
    if (lag == null || world.now() >= lag.until()) {
      transmit(path, packet, heartbeat);
      return;
    }
    long healingsBefore = healings;
    world
        .scheduler()
        .schedule(
            lag.nanos(),
            () -> {
              if (healings == healingsBefore) {
                transmit(path, packet, heartbeat);
              }
            });
  }

  private void transmit(Path path, byte[] packet, long heartbeat) {
    double drawn = -Math.log(1 - random.nextDouble());
    // Heartbeat 3's audit trusts reordered reports, so fast links to it keep the order.
    double exponential =
        world.clusterSetup().hasHeartbeat3() && faults.delayMean() <= Time.MILLISECOND ? 1 : drawn;
    world
        .scheduler()
        .schedule(
            (long) (faults.delayMean() * exponential),
            () -> {
              if (!isCut(path)) {
                world.deliver(
                    path.from(),
                    path.to(),
                    path.link(),
                    packet,
                    heartbeatIfAuthentic(path, heartbeat));
              }
            });
  }

  private byte[] corrupt(byte[] packet) {
    byte[] damaged = packet.clone();
    int bit = random.nextInt(damaged.length * 8);
    damaged[bit / 8] ^= (byte) (1 << (bit % 8));
    // A random bit matters in too few seeds, so the sabotage makes a change that always does.
    return world.sabotage() == Sabotage.SIGNATURE_IS_NOT_CHECKED
        ? forger.rewrite(
            packet, it -> new Message(it.header(), new Body.ShutdownDone(), it.extra()))
        : damaged;
  }

  private void remember(int from, byte[] packet, long heartbeat) {
    if (storedPackets.size() < STORED_PACKETS_MAX) {
      storedPackets.add(new StoredPacket(from, packet, heartbeat));
    } else if (random.nextInt(10) == 0) {
      storedPackets.set(
          random.nextInt(STORED_PACKETS_MAX), new StoredPacket(from, packet, heartbeat));
    }
  }

  /**
   * Delivers an old packet, perhaps of an earlier generation, to all machines including its sender.
   * If it arrives before the original, it counts as the first reception.
   */
  private void replay(StoredPacket old) {
    byte[] packet =
        world.sabotage() == Sabotage.REPLAYS_ARE_RENUMBERED
            ? forger.renumber(old.from(), old.packet())
            : old.packet();
    for (int to = 0; to < world.machines().size(); to++) {
      int receiver = to;
      world
          .scheduler()
          .schedule(
              random.nextInt(1_000_000),
              () -> world.deliver(old.from(), receiver, 0, packet, old.heartbeat()));
    }
  }

  public static boolean isHeartbeat(byte[] packet) {
    byte[] mark = HEARTBEAT;
    for (int at = 0; packet.length > 24 && at < 24 - mark.length; at++) {
      if (Arrays.equals(packet, at, at + mark.length, mark, 0, mark.length)) {
        return true;
      }
    }
    return false;
  }
}
