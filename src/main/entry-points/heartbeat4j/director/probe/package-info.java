/**
 * The main class of the health check process. Its name must not change, because a running daemon
 * starts it from the new jar after an upgrade.
 */
package heartbeat4j.director.probe;
