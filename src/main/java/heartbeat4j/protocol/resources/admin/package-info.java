/** Cluster-wide administrative settings: maintenance, standby and disabled groups. */
package heartbeat4j.core.admin;
