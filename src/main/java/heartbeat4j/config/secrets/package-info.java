/**
 * Finds the secrets in configuration files, valid or not, and masks them in messages, differences
 * and reports. As in the parsers, each character of a file stands for one byte.
 */
package heartbeat4j.config.secrets;
