package heartbeat4j.protocol.replication.status;

import heartbeat4j.protocol.model.NodeName;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * What the cluster knows about a database's group and nodes, apart from replication.
 *
 * @param disabled the group is meant to be stopped
 * @param quorate this node may run groups; without a majority, that takes {@code quorum off}
 * @param online the members that have joined the cluster and have not shut down
 * @param standby the nodes that an operator has put in standby
 * @param timeFormat formats Unix seconds for an operator
 */
public record DatabaseContext(
    String group,
    boolean disabled,
    boolean quorate,
    Set<NodeName> online,
    Set<NodeName> standby,
    LongFunction<String> timeFormat) {}
