/** Puts the rooms of the core together into one life of a node. */
package heartbeat4j.core.node;
