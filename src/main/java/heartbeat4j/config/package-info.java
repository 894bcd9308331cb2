/**
 * The layer that turns ha.cf, authkeys and haresources into one configuration, reporting all
 * problems at once.
 */
package heartbeat4j.config;
