/** Keeps the primary's replication slots on the other data nodes, and observes their readers. */
package heartbeat4j.linux.database.slots;
