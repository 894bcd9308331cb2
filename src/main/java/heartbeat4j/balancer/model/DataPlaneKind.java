package heartbeat4j.director.model;

/** The kernel mechanism that forwards the connections of one file's services. */
public enum DataPlaneKind {
    NFTABLES,
    IPVS
}
