/** The configuration that the protocol works with: timing, quorum, fencing, health checks. */
package heartbeat4j.protocol.model.policy;
