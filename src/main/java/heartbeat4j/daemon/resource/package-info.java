/** Executes resource operations: scripts, agents, units, virtual IPs and load balancers. */
package heartbeat4j.daemon.resource;
