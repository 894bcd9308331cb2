/** The process of {@code heartbeat --observe}. */
package heartbeat4j.daemon.observer;
