/** Predicts the effect of a change by applying it to an in-memory cluster of real nodes. */
package heartbeat4j.protocol.plan;
