/** What the daemon sends to {@code ha plan}, and its JSON format. */
package heartbeat4j.daemon.control.plan;
