/** The snapshot of a node's state that operators see. */
package heartbeat4j.protocol.model.status;
