/** The values that the replication rules exchange with the daemon, the driver and the members. */
package heartbeat4j.protocol.replication.model;
