/**
 * Sends and receives packets over UDP unicast, broadcast and multicast and over serial lines, and
 * pings.
 */
package heartbeat4j.linux.link;
