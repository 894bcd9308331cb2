/** Runs this node's health checks and notify commands. */
package heartbeat4j.daemon.health;
