/** Checks a configuration against this host: scripts, agents, units and file permissions. */
package heartbeat4j.config.host;
