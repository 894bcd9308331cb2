/** The virtual IP state machine: conflict probes and leases. */
package heartbeat4j.protocol.resources.address;
