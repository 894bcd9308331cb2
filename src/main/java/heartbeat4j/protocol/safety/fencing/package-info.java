/**
 * Is that node known to be off? Part of the safety core: fence devices and self-fencing by
 * watchdog.
 */
package heartbeat4j.protocol.safety.fencing;
