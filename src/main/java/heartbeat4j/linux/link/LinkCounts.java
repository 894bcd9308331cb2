package heartbeat4j.linux.link;

/**
 * The packet counters of one link since its creation.
 *
 * @param sent datagrams sent, one for each peer
 * @param received datagrams received, including this node's own broadcasts
 * @param sendErrors datagrams that the system refused to send
 * @param dropped packets not sent because the link was closed or could not keep up
 */
public record LinkCounts(long sent, long received, long sendErrors, long dropped) {}
