/** {@code ha replica}: shows, sets up and repairs the replication of a database. */
package heartbeat4j.tools.replica;
