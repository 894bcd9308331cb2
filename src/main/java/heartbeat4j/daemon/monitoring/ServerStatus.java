package heartbeat4j.daemon.monitoring;

/** The state of a real server, as the load balancer reports it. */
enum ServerStatus {
  UNKNOWN,
  IN,
  OUT,
  DRAINED,
  MAINTENANCE,
  FULL
}
