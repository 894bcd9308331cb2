/** Adapts the ownership protocol to a peer that runs Heartbeat 3 or an earlier release. */
package heartbeat4j.protocol.heartbeat3;
