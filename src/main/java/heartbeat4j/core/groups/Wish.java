package heartbeat4j.core.groups;

/** The target state of a group on this node. */
public enum Wish {
    /** Start nothing, stop nothing. */
    UNDECIDED,
    /** As {@link #UNDECIDED}, but remove the addresses: they are unreachable, and may be taken. */
    CUT_OFF,
    /** Owned here and in maintenance: no script runs, but the addresses are kept up. */
    UNMANAGED,
    WANTED,
    UNWANTED
}
