/** Fence devices, the watchdog and reboot. */
package heartbeat4j.daemon.fencing;
