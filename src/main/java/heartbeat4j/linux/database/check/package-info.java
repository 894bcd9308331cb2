/** Tests whether this node could take over the database, and serve its clients. */
package heartbeat4j.linux.database.check;
