/**
 * The words in which the rules speak: events, actions, messages, policy and status. The rules stand
 * in the packages below, as a deterministic function of time and events.
 */
package heartbeat4j.core;
