/** Wires the components together: startup, reload and shutdown. */
package heartbeat4j.daemon;
