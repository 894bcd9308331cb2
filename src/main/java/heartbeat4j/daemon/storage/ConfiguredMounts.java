package heartbeat4j.daemon.storage;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.storage.BlockDevice;
import heartbeat4j.linux.storage.DeviceHolders;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The mounts in haresources, as seen from one of them.
 *
 * @param local those that this node may run. Elsewhere, a device name may belong to another disk
 * @param separable those that may still run here when a peer starts this one
 * @param tied the resources that stop before a peer starts this one
 */
record ConfiguredMounts(List<Resource> local, List<Resource> separable, List<Resource> tied) {
  /** These programs start processes outside the caller's cgroup. */
  private static final Pattern LAUNCHER =
      Pattern.compile("docker|podman|containerd|lxc|nspawn|systemd-run|unshare");

  private static final List<String> DEFINITIONS =
      List.of("/etc/systemd/system/%s.service", "/lib/systemd/system/%s.service", "/etc/init.d/%s");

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
    return new ConfiguredMounts(
        mountsOf(lines),
        tied.isEmpty() ? List.of() : mountsOf(others),
        tied.stream().flatMap(it -> it.resources().stream()).toList());
  }

  /** The mounts of the device that would outlast the stop of the tied resources. */
  List<String> findHolders(BlockDevice device, Path scripts) {
    return DeviceHolders.findLastingMounts(
        device, cgroup -> tied.stream().anyMatch(it -> mayOwn(it, cgroup, scripts)));
  }

  /** Whether the resource's stop may end a process of that cgroup. In doubt, it does. */
  static boolean mayOwn(Resource resource, String cgroup, Path scripts) {
    String name = resource.script().replace(".service", "");
    String script = DeviceHolders.readText(ByteText.resolve(scripts, resource.script()));
    return cgroup.contains("/" + name + ".service")
        || cgroup.contains("/" + name + "@")
        || cgroup.contains("/heartbeat.service")
        || name.endsWith(".target")
        || LAUNCHER.matcher(resource.text() + script).find()
        || DEFINITIONS.stream()
            .map(it -> DeviceHolders.readText(ByteText.toPath(it.formatted(name))))
            .anyMatch(it -> LAUNCHER.matcher(it).find());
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
