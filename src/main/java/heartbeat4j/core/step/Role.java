package heartbeat4j.core.step;

/** This node's role for a group, in VRRP terms. */
public enum Role {
    /** All of the group runs here. */
    MASTER,
    /** It does not run here, and could. */
    BACKUP,
    /** It does not run here, and this node is unfit for it, or could not start it. */
    FAULT,
    /** The daemon ends; nothing of the group runs here any more. */
    STOP;
}
