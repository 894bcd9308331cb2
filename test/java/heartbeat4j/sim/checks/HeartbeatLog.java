package heartbeat4j.sim.checks;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.sim.world.Machine;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The content of the newest heartbeats that each heartbeat4j daemon has sent and received. {@link
 * Reception} records their times.
 */
public final class HeartbeatLog {
  /** A heartbeat with the header of its message. */
  record Heartbeat(Message.Header header, Body.Status status) {
    static Optional<Heartbeat> in(Message message) {
      return message.body() instanceof Body.Status status
          ? Optional.of(new Heartbeat(message.header(), status))
          : Optional.empty();
    }

    boolean isNewerThan(Heartbeat other) {
      int order = header.generation().compareTo(other.header.generation());
      return order > 0 || (order == 0 && header.sequence() > other.header.sequence());
    }
  }

  /** The heartbeats of one daemon process. */
  private static final class Traffic {
    final Map<NodeName, Heartbeat> received = new TreeMap<>();
    Optional<Heartbeat> sent = Optional.empty();

    /** Set by each heartbeat of a peer, and cleared when this daemon begins a new generation. */
    boolean hasPeerOfEarlierRelease;

    /** The last heartbeat that it has sent with a poor local health score. */
    Optional<Heartbeat> sentDegraded = Optional.empty();
  }

  private final Map<Integer, Traffic> traffic = new TreeMap<>();

  void onDaemonStarted(Machine machine) {
    traffic.remove(machine.index());
  }

  void onSent(Machine machine, Heartbeat heartbeat) {
    Generation generation = heartbeat.header().generation();
    if (trafficOf(machine)
        .sent
        .filter(it -> !it.header().generation().equals(generation))
        .isPresent()) {
      trafficOf(machine).hasPeerOfEarlierRelease = false;
    }
    trafficOf(machine).sent = Optional.of(heartbeat);
    if (heartbeat.status().health().health() > 0) {
      trafficOf(machine).sentDegraded = Optional.of(heartbeat);
    }
  }

  /** Records a heartbeat that is newer than the previous one of its sender. */
  void onReceived(Machine machine, Heartbeat heartbeat) {
    trafficOf(machine).received.put(heartbeat.header().source(), heartbeat);
    if (!heartbeat.header().source().equals(machine.name())) {
      trafficOf(machine).hasPeerOfEarlierRelease =
          !heartbeat.status().files().sums().containsKey(ConfigDigest.MOVES);
    }
  }

  /** Whether the peer's newest heartbeat in this generation lacks the fields for voting. */
  public boolean hasPeerOfEarlierRelease(Machine machine) {
    return trafficOf(machine).hasPeerOfEarlierRelease;
  }

  Optional<Heartbeat> findReceived(Machine machine, NodeName sender) {
    return Optional.ofNullable(trafficOf(machine).received.get(sender));
  }

  /** The newest heartbeat of each sender. */
  Collection<Body.Status> receivedBy(Machine machine) {
    return trafficOf(machine).received.values().stream().map(Heartbeat::status).toList();
  }

  Optional<Body.Status> findSent(Machine machine) {
    return trafficOf(machine).sent.map(Heartbeat::status);
  }

  /** Whether the machine has told its peers that it has joined the cluster and is not leaving. */
  boolean hasAdvertisedReadiness(Machine machine) {
    return findSent(machine)
        .flatMap(Body.Status::ownership)
        .filter(OwnershipReport::ready)
        .isPresent();
  }

  int advertisedHealthScore(Machine machine) {
    return findSent(machine).map(it -> it.health().health()).orElse(0);
  }

  /** Whether the machine has sent a poor score after the last heartbeat that the peer answered. */
  boolean hasUnacknowledgedHealthScore(Machine machine, Machine peer) {
    return trafficOf(machine)
        .sentDegraded
        .map(Heartbeat::header)
        .filter(it -> !hasAcknowledged(machine, peer, it))
        .isPresent();
  }

  private boolean hasAcknowledged(Machine machine, Machine peer, Message.Header sent) {
    return findReceived(machine, peer.name())
        .flatMap(it -> it.status().ownership())
        .flatMap(it -> it.findEcho(machine.name()))
        .filter(echo ->
            echo.generation().equals(sent.generation())
                ? echo.beat() >= sent.sequence()
                : echo.generation().compareTo(sent.generation()) > 0)
        .isPresent();
  }

  private Traffic trafficOf(Machine machine) {
    return traffic.computeIfAbsent(machine.index(), _ -> new Traffic());
  }
}
