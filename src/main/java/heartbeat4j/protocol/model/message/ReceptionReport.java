package heartbeat4j.protocol.model.message;

import java.util.List;

/**
 * What a node advertises about the packets that it accepts. A node that advertises this also
 * reassembles segmented heartbeats; Heartbeat 3 and earlier releases do neither.
 *
 * @param absent the newest message accepted from each peer that is dead or has shut down, and any
 *     generation that a live peer has used before; a peer that is not above it must rejoin
 */
public record ReceptionReport(List<OwnershipReport.Echo> absent) {
  public ReceptionReport {
    absent = List.copyOf(absent);
  }
}
