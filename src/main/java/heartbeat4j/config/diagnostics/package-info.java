/** Errors, warnings and notes about configuration files. */
package heartbeat4j.config.diagnostics;
