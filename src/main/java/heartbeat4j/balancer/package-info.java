/** The load balancer's main loop, weight overrides and alerts. */
package heartbeat4j.balancer;
