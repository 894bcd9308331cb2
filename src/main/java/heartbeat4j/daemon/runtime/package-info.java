/** The context and options that the daemon's components share. */
package heartbeat4j.daemon.runtime;
