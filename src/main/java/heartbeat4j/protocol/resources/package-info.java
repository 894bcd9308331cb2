/** Starts, stops and monitors the resource groups of this node. */
package heartbeat4j.protocol.resources;
