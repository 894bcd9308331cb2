/** Operates a replicated database server on this host, with the database's own programs. */
package heartbeat4j.linux.database;
