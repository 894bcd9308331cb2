/** Resources, resource groups and script results. */
package heartbeat4j.protocol.model.resource;
