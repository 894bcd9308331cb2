package heartbeat4j.core.step;

/** What this node is for a group, in the words of those who know VRRP. */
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
