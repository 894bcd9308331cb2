/** The read-only HTTP listener: Prometheus metrics, and checks for external load balancers. */
package heartbeat4j.daemon.monitoring;
