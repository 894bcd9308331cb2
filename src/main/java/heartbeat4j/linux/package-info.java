/**
 * The layer that talks to the operating system; all native calls are made here. This package has
 * the C library calls, the clock, signals, the watchdog device and helper processes.
 */
package heartbeat4j.linux;
