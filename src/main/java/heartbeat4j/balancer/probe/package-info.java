/** Runs health checks of real servers, with one probe for each protocol. */
package heartbeat4j.balancer.probe;
