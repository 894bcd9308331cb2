/** Follows a cluster passively and reports where heartbeat4j would decide differently. */
package heartbeat4j.protocol.observer;
