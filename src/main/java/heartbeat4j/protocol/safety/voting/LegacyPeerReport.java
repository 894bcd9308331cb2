package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;
import java.util.function.Predicate;

/**
 * The ownership report that a peer which knows only local and foreign resources would send if it
 * used the voting protocol.
 *
 * @param acknowledgesUs the peer has reported its state to this generation of this node
 * @param ready the peer would accept a handover
 * @param shutDown the peer has stopped everything and takes nothing more in its current generation
 * @param entries one entry per resource set; none while the peer may be running anything
 * @param mayStart the groups that the peer cannot have taken unnoticed; this node starts no others
 */
public record LegacyPeerReport(
    boolean acknowledgesUs,
    boolean ready,
    boolean shutDown,
    List<OwnershipReport.Entry> entries,
    Predicate<GroupName> mayStart) {
  public LegacyPeerReport {
    entries = List.copyOf(entries);
  }
}
