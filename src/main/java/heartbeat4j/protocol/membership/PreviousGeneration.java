package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.AddressReport;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state that a node carries into its next generation when it rejoins, as after a stall during
 * which its peers took over.
 *
 * @param joined the node had joined, so deadtime applies to silent peers instead of initdead
 * @param peers the peers from which heartbeats were received
 * @param takeoverWait the waits for silent peers; they outlive the daemon too
 */
public record PreviousGeneration(
    boolean joined, SortedMap<NodeName, PeerMemory> peers, TakeoverWaits takeoverWait) {
  /** The daemon has just started. */
  public static final PreviousGeneration NONE = ofStoredTakeoverWait(TakeoverWaits.NONE);

  /**
   * What a peer last advertised; a planned restart lengthens its deadtime and lease.
   *
   * @param deadtime the silence after which the peer is to be declared dead
   * @param lastSeenAt only for the status, like {@code shutDown}
   */
  public record PeerMemory(
      Duration deadtime,
      AddressReport addresses,
      PeerEndpoints endpoints,
      Optional<Moment> lastSeenAt,
      boolean shutDown) {}

  public PreviousGeneration {
    peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
  }

  /** The daemon has just started, and has read this wait from the disk. */
  public static PreviousGeneration ofStoredTakeoverWait(TakeoverWaits takeoverWait) {
    return new PreviousGeneration(/* joined= */ false, new TreeMap<>(), takeoverWait);
  }
}
