/** Decides when a virtual IP may be added, and how long it is kept. */
package heartbeat4j.core.address;
