/** {@code ha plan}, which predicts the effect of a failure, a standby or a reload. */
package heartbeat4j.tools.plan;
