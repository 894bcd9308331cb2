/** The rule book: which node owns a group, for any number of nodes. */
package heartbeat4j.core.ownership;
