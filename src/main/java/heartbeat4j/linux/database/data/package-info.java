/** Copies, rewinds and recovers the data directory, and archives the log that is left in it. */
package heartbeat4j.linux.database.data;
