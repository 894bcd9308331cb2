/** Cluster-wide administrative settings: maintenance, standby and disabled groups. */
package heartbeat4j.protocol.resources.admin;
