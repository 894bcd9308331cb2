/** Stores the replication record on a majority of the members, as a compare-and-set register. */
package heartbeat4j.protocol.replication.register;
