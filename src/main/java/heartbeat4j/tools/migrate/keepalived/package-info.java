/** Reads VRRP instances, tracked items and virtual servers from keepalived.conf. */
package heartbeat4j.tools.migrate.keepalived;
