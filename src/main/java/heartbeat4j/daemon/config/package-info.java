/** Reads the configuration files and supplies facts about this host. */
package heartbeat4j.daemon.config;
