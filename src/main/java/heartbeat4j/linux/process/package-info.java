/** Runs scripts and respawned programs. */
package heartbeat4j.linux.process;
