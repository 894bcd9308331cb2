/** What commands share: exit codes, argument parsing and requests to the daemon. */
package heartbeat4j.tools.common;
