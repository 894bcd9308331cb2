/** Heartbeat's client API socket and its FIFO for scripts. */
package heartbeat4j.daemon.control.clientapi;
