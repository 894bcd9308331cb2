/** Parses and validates haresources. */
package heartbeat4j.config.haresources;
