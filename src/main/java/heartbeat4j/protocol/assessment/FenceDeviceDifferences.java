package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.status.Finding;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the possible owners that lack a fence device while another one has it. The other
 * protections are part of the configuration's checksums, but devices are specific to each node.
 */
final class FenceDeviceDifferences {
  private FenceDeviceDifferences() {}

  static List<Finding> find(Policy policy, List<Peer> peersInContact) {
    List<NodeName> with = new ArrayList<>();
    List<NodeName> without = new ArrayList<>();
    (policy.fenceDevice().isPresent() ? with : without).add(policy.self());
    for (Peer peer : peersInContact) {
      if (peer.advertisesFencing()) {
        (peer.fencingState().hasDevice() ? with : without).add(peer.name());
      }
    }
    with.removeAll(policy.quorum().witnesses());
    without.removeAll(policy.quorum().witnesses());
    return with.isEmpty()
        ? List.of()
        : without.stream().map(it -> toFinding(it, with.getFirst())).toList();
  }

  private static Finding toFinding(NodeName without, NodeName with) {
    return new Finding(
        Finding.Kind.PROTECTION_DIFFERS,
        without.text(),
        "%s has no fence device, but %s has one and relies on fencing".formatted(without, with));
  }
}
