/** Executes virtual IP actions: adding, probing, announcing and renewing leases. */
package heartbeat4j.daemon.vip;
