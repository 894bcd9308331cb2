/**
 * Connects the links of {@code linux.link} to the daemon: their devices, the serial and ping links,
 * and the diagnosis of links and peers that are silent.
 */
package heartbeat4j.daemon.link;
