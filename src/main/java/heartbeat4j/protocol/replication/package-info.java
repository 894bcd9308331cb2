/**
 * The rules that keep a replicated database from losing an acknowledged commit, as pure state
 * machines. They do not depend on the ownership protocol: any node may try to start at any time.
 */
package heartbeat4j.protocol.replication;
