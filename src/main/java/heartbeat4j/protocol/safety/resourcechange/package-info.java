/** May a resource start while haresources differs between nodes? Part of the safety core. */
package heartbeat4j.protocol.safety.resourcechange;
