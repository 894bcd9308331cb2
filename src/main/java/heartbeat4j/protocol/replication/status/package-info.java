/** Derives the status and the problems of the replicated databases from what a member knows. */
package heartbeat4j.protocol.replication.status;
