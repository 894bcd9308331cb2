/**
 * Identifiers and time. The sub-packages have the other values that all parts of the protocol
 * share.
 */
package heartbeat4j.protocol.model;
