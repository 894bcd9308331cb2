/**
 * Identifiers and time; with its sub-packages, the cluster protocol as a deterministic function.
 */
package heartbeat4j.protocol.model;
