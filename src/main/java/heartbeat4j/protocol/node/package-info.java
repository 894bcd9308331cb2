/** Combines the parts of the core into one node. */
package heartbeat4j.protocol.node;
