/**
 * The layer that runs the event loop and carries out its actions. This package wires the components
 * together: startup, reload and shutdown.
 */
package heartbeat4j.daemon;
