/** Runs the scripts of the groups on this node, and knows how fit it is for each. */
package heartbeat4j.core.groups;
