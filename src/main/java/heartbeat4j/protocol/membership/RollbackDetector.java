package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.FencingState;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.ReceptionReport;
import heartbeat4j.protocol.model.policy.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Detects that this node's generation went back, as after a restore from backup, so that peers
 * reject its packets as replays.
 *
 * <p>Each heartbeat names the newest message that its sender accepted from every peer. If it names
 * one that this node has not sent yet, the numbers were used before. No recorded packet can say
 * that of a node whose generation only grew, and no replay filter is ever lowered.
 *
 * <p>Heartbeat 3 and earlier releases do not name dead peers. If such a peer never responds, a
 * rollback is only suspected.
 */
public final class RollbackDetector {
  /** Heartbeat 3 acknowledges every tenth message. */
  private static final int RESPONSE_KEEPALIVES = 12;

  private final NodeName self;
  private final Transmitter transmitter;
  private final Map<NodeName, Generation> shutDown = new TreeMap<>();
  private final Map<NodeName, Moment> unresponsiveSince = new TreeMap<>();
  private final Set<NodeName> responded = new TreeSet<>();
  private long startedAtSeconds = Long.MAX_VALUE;
  private Generation floor = Generation.UNKNOWN;

  public RollbackDetector(NodeName self, Transmitter transmitter) {
    this.self = self;
    this.transmitter = transmitter;
  }

  /** Allows acting on a suspicion, but not on heartbeats recorded before this Unix time. */
  public void setDaemonStartTime(long unixSeconds) {
    startedAtSeconds = unixSeconds;
  }

  /**
   * What peers need to detect their own rollback; live ones are echoed anyway.
   *
   * @param used generations of live peers that this node knows of but has not received itself
   */
  public ReceptionReport receptionReport(Collection<Peer> peers, List<OwnershipReport.Echo> used) {
    List<OwnershipReport.Echo> absent = new ArrayList<>(used);
    for (Peer peer : peers) {
      if (peer.hasShutDownCleanly() && !peer.hasBeenSeen()) {
        // The previous daemon received the shutdown notice.
        shutDown.put(peer.name(), peer.generation());
      }
      if (peer.generation().equals(shutDown.get(peer.name()))) {
        // A generation that has shut down has no sequence numbers left.
        absent.add(new OwnershipReport.Echo(peer.name(), peer.generation(), Long.MAX_VALUE));
      } else if (peer.isDead() && !peer.generation().equals(Generation.UNKNOWN)) {
        long highest =
            Math.max(peer.receiveWindow().highestSequence(), peer.lastHeartbeatSequence());
        absent.add(new OwnershipReport.Echo(peer.name(), peer.generation(), highest));
      }
    }
    return new ReceptionReport(absent);
  }

  /**
   * Examines a message for this node that has passed the replay filter.
   *
   * @return why this node must rejoin above {@link #generationFloor}, if the message proves a
   *     rollback
   */
  public Optional<String> detectRollback(Moment now, Peer peer, Message message) {
    if (!(message.body() instanceof Body.Status status)) {
      if (message.body() instanceof Body.ShutdownDone) {
        shutDown.put(peer.name(), peer.generation());
      }
      responded.add(peer.name());
      return Optional.empty();
    }
    unresponsiveSince.putIfAbsent(peer.name(), now);
    for (OwnershipReport.Echo echo : echoesOfThisNode(status)) {
      int order = echo.generation().compareTo(transmitter.generation());
      if (order > 0 || (order == 0 && echo.beat() > transmitter.lastSentSequence())) {
        floor = echo.generation();
        return Optional.of(
            ("%s has already seen generation %s of this node: hb_generation was"
                    + " restored from a backup, or the clock went back")
                .formatted(peer.name(), floor));
      }
      if (order == 0 && echo.beat() > 0) {
        responded.add(peer.name());
      }
    }
    return Optional.empty();
  }

  /** Everything in a heartbeat that names a generation of this node. */
  private List<OwnershipReport.Echo> echoesOfThisNode(Body.Status status) {
    List<OwnershipReport.Echo> all = new ArrayList<>();
    status.reception().ifPresent(it -> all.addAll(it.absent()));
    status.ownership().ifPresent(it -> all.addAll(it.echoes()));
    // A claim names no node: it refers to the other node of the sender's pair.
    status
        .claim()
        .filter(_ -> status.members().stream().noneMatch(it -> it.omitsMember(self)))
        .ifPresent(it -> all.add(new OwnershipReport.Echo(self, it.heard(), it.acknowledged())));
    for (FencingState.Silent silent : status.fence().silent()) {
      all.add(new OwnershipReport.Echo(silent.node(), silent.generation(), 0));
    }
    all.removeIf(echo -> !echo.node().equals(self));
    return all;
  }

  /** The peer cannot report a rollback, and has ignored this node ever since it started. */
  public boolean suspectsRollback(Moment now, Peer peer, Timing timing) {
    if (!mayRejectUsSilently(peer)) {
      return false;
    }
    Moment since = unresponsiveSince.get(peer.name());
    Duration wait =
        Durations.longer(timing.deadtime(), timing.keepaliveIntervals(RESPONSE_KEEPALIVES));
    return since != null && peer.isAlive() && now.hasReached(since.plus(wait));
  }

  /**
   * Whether the peer has not responded to this generation, and runs a version that cannot report
   * that it rejects it.
   */
  boolean mayRejectUsSilently(Peer peer) {
    return !peer.sendsReceptionReports() && !responded.contains(peer.name());
  }

  /**
   * Acts on a suspicion. Generations start at the Unix time and grow by one with each start, so the
   * peer's clock is above all that were used.
   *
   * @return why this node should rejoin above {@link #generationFloor}, if that may help
   */
  public Optional<String> assumeRollback(Message.Header heartbeat) {
    if (heartbeat.sentAt() <= Math.max(startedAtSeconds, transmitter.generation().number())) {
      return Optional.empty();
    }
    floor = new Generation(heartbeat.sentAt());
    return Optional.of(
        "%s ignores this node, as it would if hb_generation was restored from a backup"
            .formatted(heartbeat.source()));
  }

  /** The next generation must be higher than this one. */
  public Generation generationFloor() {
    return floor;
  }
}
