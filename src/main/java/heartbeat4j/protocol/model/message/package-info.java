/** The messages that nodes exchange. */
package heartbeat4j.protocol.model.message;
