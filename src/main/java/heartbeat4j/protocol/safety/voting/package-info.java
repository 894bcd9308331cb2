/**
 * May this node run the group now? Part of the safety core. A node owns the groups for which a
 * majority of all members votes. Votes are renewed with every heartbeat, and a node that loses the
 * majority stops its groups before the others may take them. In a pair, or with {@code quorum off},
 * a group is taken when all reachable nodes agree; a tie-breaker may then decide which node is
 * isolated.
 */
package heartbeat4j.protocol.safety.voting;
