/** What the load balancer needs from the daemon, and its worker threads. */
package heartbeat4j.balancer.runtime;
