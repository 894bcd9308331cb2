/** The status document and its JSON format. */
package heartbeat4j.daemon.control.status;
