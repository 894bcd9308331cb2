/**
 * {@code ha replica}: shows, sets up and repairs the replication of a database. Its subcommands
 * {@code init} and {@code apply} work on all nodes over ssh, through {@code tools.cluster}.
 */
package heartbeat4j.tools.replica;
