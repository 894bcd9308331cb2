/** The text of the replication messages and of the stored record. */
package heartbeat4j.protocol.replication.wire;
