/**
 * The main classes of the launchers. Their names must not change: during an upgrade, the launcher
 * of one release can start the jar of another, and every release recognises a running daemon by its
 * main class.
 */
package heartbeat4j.cli;
