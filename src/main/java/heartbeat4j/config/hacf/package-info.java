/** Parses and validates ha.cf. */
package heartbeat4j.config.hacf;
