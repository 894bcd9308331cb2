package heartbeat4j.daemon.storage;

import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The mounts in haresources, as seen from one of them.
 *
 * @param local those that this node may run. Elsewhere, a device name may belong to another disk
 * @param separable those that may still run here when a peer starts this one
 */
record ConfiguredMounts(List<Resource> local, List<Resource> separable) {
  static ConfiguredMounts around(Resource resource, Policy policy) {
    List<Group> lines =
        policy.groups().stream()
            .filter(it -> policy.allowedOwners(it).contains(policy.self()))
            .toList();
    List<Group> tied = new ArrayList<>();
    lines.stream()
        .filter(line -> line.resources().stream().anyMatch(resource::isSameAs))
        .forEach(tied::add);
    List<Group> others = new ArrayList<>(lines);
    others.removeAll(tied);
    for (int i = 0; i < tied.size(); i++) {
      Group line = tied.get(i);
      others.stream().filter(it -> haveOneOwner(line, it, policy)).forEach(tied::add);
      others.removeAll(tied);
    }
    // No peer starts a resource that a reload has removed.
    return new ConfiguredMounts(mountsOf(lines), tied.isEmpty() ? List.of() : mountsOf(others));
  }

  private static boolean haveOneOwner(Group one, Group other, Policy policy) {
    return (policy.movesWholeResourceSets() && one.preferredNode().equals(other.preferredNode()))
        || !Collections.disjoint(
            ResourceIdentity.colocationKeys(one), ResourceIdentity.colocationKeys(other));
  }

  private static List<Resource> mountsOf(List<Group> lines) {
    return lines.stream()
        .flatMap(it -> it.resources().stream())
        .filter(MountSettingsReader::isMount)
        .toList();
  }
}
