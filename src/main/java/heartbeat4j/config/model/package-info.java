/** The validated configuration and the table of directives. */
package heartbeat4j.config.model;
