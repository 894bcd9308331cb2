/** Failure detection, replay filtering and retransmission. */
package heartbeat4j.protocol.membership;
