package heartbeat4j.core.groups;

/** What is wanted of a group on this node. */
public enum Wish {
    /** Start nothing, stop nothing. */
    UNDECIDED,
    /** The same, but without its addresses: they are of no use here, and others may take them. */
    CUT_OFF,
    /** Owned here and in maintenance: no script runs, but the addresses are kept up. */
    UNMANAGED,
    WANTED,
    UNWANTED
}
