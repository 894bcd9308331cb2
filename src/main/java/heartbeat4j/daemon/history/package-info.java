/** Records cluster events, stores them, and merges those of all nodes into one order. */
package heartbeat4j.daemon.history;
