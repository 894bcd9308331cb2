package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.FenceRules;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Quorum;
import heartbeat4j.protocol.model.resource.Group;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The directives of one machine's ha.cf that decide whose votes count and how nodes are fenced. */
public record ClusterFile(
    List<NodeName> nodes,
    List<NodeName> witnesses,
    boolean quorum,
    boolean fenceDevice,
    boolean selfFence,
    boolean waitForAll) {
  /** Without {@code wait_for_all}. */
  public ClusterFile(
      List<NodeName> nodes,
      List<NodeName> witnesses,
      boolean quorum,
      boolean fenceDevice,
      boolean selfFence) {
    this(nodes, witnesses, quorum, fenceDevice, selfFence, /* waitForAll= */ false);
  }

  /** The fencing settings, given those of a node with a device. */
  FenceRules fenceRules(FenceRules withDevice) {
    FenceRules rules = fenceDevice ? withDevice : FenceRules.NONE;
    return new FenceRules(rules.device(), rules.stopFailure(), waitForAll, rules.exclusivity());
  }

  Quorum quorumRules() {
    return new Quorum(quorum, witnesses, selfFence);
  }

  public MemberList members() {
    return new MemberList(
        new TreeSet<>(nodes), new TreeSet<>(witnesses), quorum && nodes.size() > 2);
  }

  public List<NodeName> owners() {
    return nodes.stream().filter(it -> !witnesses.contains(it)).toList();
  }

  /** Whether the configuration parser would accept it. */
  public boolean isValid() {
    return !nodes.isEmpty()
        && nodes.containsAll(witnesses)
        && (witnesses.isEmpty() || owners().size() >= 2)
        && (!selfFence || members().quorum());
  }

  public Row row() {
    if (fenceDevice) {
      return Row.FENCING;
    }
    if (selfFence) {
      return Row.WATCHDOG;
    }
    return members().quorum() ? Row.QUORUM : Row.PLAIN;
  }

  /** The lines as an operator would edit them: each prefers a node that may own it. */
  public List<Group> adapt(List<Group> lines) {
    return lines.stream()
        .map(it ->
            owners().contains(it.preferredNode())
                ? it
                : new Group(it.name(), owners().getFirst(), it.resources()))
        .toList();
  }

  public ClusterFile withNodes(List<NodeName> changed) {
    return new ClusterFile(
        changed,
        witnesses.stream().filter(changed::contains).toList(),
        quorum,
        fenceDevice,
        selfFence,
        waitForAll);
  }

  public ClusterFile withQuorum(boolean required) {
    return new ClusterFile(nodes, witnesses, required, fenceDevice, selfFence, waitForAll);
  }

  public ClusterFile withProtection(boolean device, boolean watchdog) {
    return new ClusterFile(nodes, witnesses, quorum, device, watchdog, waitForAll);
  }

  public ClusterFile withWitnessToggled(NodeName node) {
    List<NodeName> changed =
        witnesses.contains(node)
            ? witnesses.stream().filter(it -> !it.equals(node)).toList()
            : Stream.concat(witnesses.stream(), Stream.of(node)).toList();
    return new ClusterFile(nodes, changed, quorum, fenceDevice, selfFence, waitForAll);
  }
}
