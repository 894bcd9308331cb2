/** Starts, stops, reloads and observes the server. */
package heartbeat4j.linux.database.server;
