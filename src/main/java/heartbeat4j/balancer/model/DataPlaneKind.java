package heartbeat4j.balancer.model;

/** The kernel mechanism that forwards the connections of one file's services. */
public enum DataPlaneKind {
  NFTABLES,
  IPVS
}
