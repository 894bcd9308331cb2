package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import java.util.Optional;

/**
 * A resource at its position in a line of haresources. Instances are ordered by {@link #id}, so a
 * sorted collection holds a resource once, whichever lines name it.
 */
public record ResourceSlot(Group line, int index) implements Comparable<ResourceSlot> {
  public GroupName group() {
    return line.name();
  }

  public Resource resource() {
    return line.resources().get(index);
  }

  /** Identifies the resource on a host, however it is spelled. */
  public String id() {
    return resource().key().what();
  }

  /** Whether both mount one physical disk, under whichever names. */
  public boolean hasSameDevice(ResourceSlot other) {
    Optional<PhysicalDisk> disk = PhysicalDisk.mountedBy(resource());
    return disk.isPresent() && disk.equals(PhysicalDisk.mountedBy(other.resource()));
  }

  /** A disk or volume that loses data if it is active on two hosts. */
  public boolean isExclusiveStorage() {
    return isExclusiveStorage(resource());
  }

  public static boolean isExclusiveStorage(Resource resource) {
    return PhysicalDisk.mountedBy(resource).isPresent()
        || List.of("LVM", "drbddisk").contains(resource.script());
  }

  /** An address that the kernel removes when its lease expires. */
  public boolean isAddress() {
    return SimulatedLeases.isAddress(line, index);
  }

  /** A service that lines of different nodes name, such as nginx, may run on each of them. */
  public boolean runsPerNode(List<Group> file) {
    return !resource().script().equals("IPaddr")
        && file.stream()
                .filter(it -> it.resources().contains(resource()))
                .map(Group::preferredNode)
                .distinct()
                .count()
            > 1;
  }

  @Override
  public int compareTo(ResourceSlot other) {
    return id().compareTo(other.id());
  }
}
