/** State files: generation, UUID, pid and administrative settings. */
package heartbeat4j.linux.state;
