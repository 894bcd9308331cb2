package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.NodeName;

/**
 * A reason why no group starts while the member list or the fencing settings differ between nodes,
 * or while a silent peer can be neither trusted nor fenced.
 *
 * @param node the node that the operator has to attend to
 * @param text a sentence without a full stop
 */
public record MemberObstacle(Kind kind, NodeName node, String text) {
  /** Each kind is named after the code of its problem, and has its own remedy. */
  public enum Kind {
    /** A live member has other settings. */
    MEMBERS_DIFFER,
    /** A node that this one no longer lists is alive, and may run or take groups. */
    REMOVED_NODE_ALIVE,
    /** A silent node may run groups under other settings. */
    NODE_UNACCOUNTED,
    /** A silent member did not list this node when it was last heard. */
    OMITTED_BY_PEER,
    /** Too few nodes have agreed to this node's new settings. */
    MEMBER_CHANGE_PENDING,
    /** A peer with the same settings reports one of the other obstacles. */
    PEER_HOLDS_STARTS,
    /** A silent peer relied on a protection that this node lacks. */
    PROTECTION_MISSING,
    /** A peer has sent no heartbeat, but packets that fail authentication. */
    PEER_KEY_DIFFERS,
    /** A peer has sent no heartbeat, and this node can send none because of unknown host names. */
    LINKS_UNRESOLVED,
    /** A peer has sent no heartbeat, and {@code wait_for_all} is on. */
    WAITING_FOR_ALL,
    /** A silent peer may have exclusive storage active, and nothing can switch it off. */
    STORAGE_UNRELEASED
  }

  public StatusProblem toProblem() {
    String effect =
        kind == Kind.PROTECTION_MISSING || kind == Kind.STORAGE_UNRELEASED
            ? "a takeover waits: "
            : "no group can start or fail over: ";
    return new StatusProblem(
        StatusProblem.Code.valueOf(kind.name()),
        kind == Kind.STORAGE_UNRELEASED
            ? StatusProblem.Severity.CRITICAL
            : StatusProblem.Severity.WARNING,
        node.text(),
        effect + text);
  }
}
