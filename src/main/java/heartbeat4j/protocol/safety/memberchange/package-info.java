/**
 * May anything start while the member list or the fencing settings differ between nodes? Part of
 * the safety core.
 */
package heartbeat4j.protocol.safety.memberchange;
