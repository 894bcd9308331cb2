/** The data plane interface, and what its implementations share. */
package heartbeat4j.balancer.dataplane;
