/** The keys of authkeys and packet signatures. */
package heartbeat4j.protocol.wire.auth;
