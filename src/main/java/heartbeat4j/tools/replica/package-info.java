/**
 * {@code ha replica}: shows and repairs the replication of a database. Its subcommands {@code init}
 * and {@code apply} work on all nodes over ssh, and are therefore in {@code tools.cluster}.
 */
package heartbeat4j.tools.replica;
