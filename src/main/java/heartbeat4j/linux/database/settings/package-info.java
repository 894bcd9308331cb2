/** Writes the settings and access rules that replication needs, and reads the operator's. */
package heartbeat4j.linux.database.settings;
