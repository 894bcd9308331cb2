/** Adds, probes and announces IP addresses. */
package heartbeat4j.linux.address;
