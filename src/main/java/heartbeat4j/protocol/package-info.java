/**
 * The layer that decides, without I/O. Apart from {@code wire}, which encodes and signs packets, it
 * is the core: a deterministic function from the time and one event to actions.
 */
package heartbeat4j.protocol;
