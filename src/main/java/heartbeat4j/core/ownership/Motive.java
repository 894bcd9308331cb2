package heartbeat4j.core.ownership;

/** Why groups are to move from one live node to another. */
public enum Motive {
    /** An operator wants it, whatever speaks against it. */
    ORDER,
    /** To go home: the other node must be as well as this one. */
    FAILBACK,
    /** The other node reaches more of the network, which weighs more than its health. */
    PING_NODES,
    /** It does not start here: any node that may start it is better. */
    FAILED_START,
    /** Less speaks against the other node, by what both watch. */
    HEALTH
}
