/** Runs the replication rules of each database, and carries out their actions. */
package heartbeat4j.daemon.replication;
