/** Parses and validates ldirectord.cf. */
package heartbeat4j.balancer.config;
