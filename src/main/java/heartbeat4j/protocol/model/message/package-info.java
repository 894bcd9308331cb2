/** The messages that nodes exchange. */
package heartbeat4j.core.message;
