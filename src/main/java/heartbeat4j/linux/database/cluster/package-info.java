/** The files, programs and processes of one PostgreSQL cluster, and sessions with its server. */
package heartbeat4j.linux.database.cluster;
