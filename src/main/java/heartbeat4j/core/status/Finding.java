package heartbeat4j.core.status;

/**
 * A difference between the wanted and the actual state of the cluster.
 *
 * @param subject a group or a node, depending on the kind
 * @param text a sentence without a full stop; it quotes no script output
 */
public record Finding(Kind kind, String subject, String text) {
    /** The names appear in the status JSON: add, but never rename. */
    public enum Kind {
        /** A script of the group is running for a start or a stop. This alone is no problem. */
        TRANSITION,
        /** The group is only partly started. It becomes {@link #INCOMPLETE} if that lasts. */
        PARTIAL,
        /** A monitor has restarted a resource of the group on this node. This is no problem. */
        RESTARTED,
        NOT_RUNNING,
        INCOMPLETE,
        MULTIPLE_ACTIVE,
        STRAY,
        /** The group is disabled, but still active. */
        NOT_STOPPED,
        /** Outdated reports or maintenance may have hidden an outage of the group. */
        UNCONFIRMED,
        STANDBY_FAILED,
        NO_STANDBY,
        UNMANAGED,
        /** The subject is the peer whose configuration differs from this node's. */
        CONFIGURATION_DIFFERS,
        /** The subject is a possible owner that lacks the fence device that another one has. */
        PROTECTION_DIFFERS,
        /** The subject is this node, whose resources do not match its haresources yet. */
        RELOAD_INCOMPLETE,
        /** The subject is a removed node that has not reported its groups as stopped. */
        REMOVED_NODE_SILENT,
        /** The subject is a member whose clean stop would cause an outage, as a link is down. */
        STOP_UNSAFE,
        /** The subject is a peer that reports a {@link HostProblem}. */
        PEER_WARNING,
        /** The same, if that problem is critical. */
        PEER_CRITICAL
    }
}
