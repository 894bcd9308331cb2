/** The validated configuration, the table of directives, and diagnostics. */
package heartbeat4j.config.model;
