/**
 * The main class of the daemon. Its name must not change, because every release recognises a
 * running daemon by it, and takes a daemon with another main class for Heartbeat 3.
 */
package heartbeat4j.cli;
