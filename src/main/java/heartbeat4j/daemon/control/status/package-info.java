/** The status document and its JSON format. */
package heartbeat4j.control.status;
