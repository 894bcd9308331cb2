/** The layer of the load balancer. This package has its main loop, weight overrides and alerts. */
package heartbeat4j.balancer;
