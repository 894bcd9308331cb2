package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import java.util.List;

/**
 * The part of a heartbeat that lets nodes decide correctly when links lose packets or connect only
 * some of the nodes. Heartbeat 3 does not send it.
 *
 * @param renewing the sender's quorum is about to expire: peers answer without waiting for their
 *     next heartbeat
 * @param rejoined the sender's daemon began this generation after it had released its groups, as
 *     after a stall
 * @param yielding the sender abstains, and will not rely on an abstention of a node whose name
 *     sorts first until that node has acknowledged a later heartbeat
 * @param declaredDead peers that the sender declared dead and may have taken groups from; a peer is
 *     listed until it is back and no group has both as its owner
 * @param holders peers of the sender that may run resources; listed only while haresources differs
 *     between nodes
 * @param relayed reports of peers whose heartbeats reach the sender but not every other node
 */
public record Connectivity(
    boolean renewing,
    boolean rejoined,
    boolean yielding,
    List<NodeName> declaredDead,
    List<Holder> holders,
    List<Report> relayed) {

  public Connectivity {
    declaredDead = List.copyOf(declaredDead);
    holders = List.copyOf(holders);
    relayed = List.copyOf(relayed);
  }

  /**
   * A node that may run resources.
   *
   * @param haresources the checksum of the file that defines its groups, or {@link #UNDEFINED}
   */
  public record Holder(NodeName node, String haresources) {

    /** Its group names do not say which resources it runs, as in the middle of a reload. */
    public static final String UNDEFINED = "*";
  }

  /**
   * What one heartbeat of a node reported.
   *
   * @param claims the groups that it requests or may run, without its votes
   * @param haresources as in {@link Holder}
   */
  public record Report(
      NodeName node,
      Generation generation,
      long beat,
      String haresources,
      List<OwnershipReport.Entry> claims) {
    public Report {
      claims = List.copyOf(claims);
    }

    /** Whether it was sent after that heartbeat of the same node. */
    public boolean isNewerThan(Generation otherGeneration, long otherBeat) {
      int order = generation.compareTo(otherGeneration);
      return order > 0 || (order == 0 && beat > otherBeat);
    }
  }

  /** Only those parts whose change is worth an extra heartbeat. */
  Connectivity partsTriggeringHeartbeat() {
    List<Report> reports =
        relayed.isEmpty()
            ? relayed
            : relayed.stream()
                .map(it -> new Report(it.node(), it.generation(), 0, it.haresources(), it.claims()))
                .toList();
    return new Connectivity(
        /* renewing= */ false, rejoined, /* yielding= */ false, List.of(), holders, reports);
  }
}
