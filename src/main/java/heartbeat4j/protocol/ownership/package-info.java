/**
 * Connects member changes, voting, fencing and placement to a node, and explains their decisions.
 */
package heartbeat4j.protocol.ownership;
