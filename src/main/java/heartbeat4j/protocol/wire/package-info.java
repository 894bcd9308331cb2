/** Encodes and decodes messages in Heartbeat's two formats. */
package heartbeat4j.protocol.wire;
