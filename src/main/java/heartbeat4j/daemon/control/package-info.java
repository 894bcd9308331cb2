/** The control socket, by which commands reach the daemon. */
package heartbeat4j.daemon.control;
