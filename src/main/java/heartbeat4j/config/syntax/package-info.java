/** Parses single values: times, numbers, addresses and commands. */
package heartbeat4j.config.syntax;
