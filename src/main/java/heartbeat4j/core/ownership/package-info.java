/** Decides which node owns each group: placement, votes and fencing. */
package heartbeat4j.core.ownership;
