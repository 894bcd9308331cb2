package heartbeat4j.protocol.model.resource;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a resource occupies, without the arguments that only say how: an address without its mask, a
 * device without its mount options. Two lines with an equal identity share a resource.
 */
public record ResourceIdentity(Kind kind, String name) {
  /** Decides whether lines of different nodes may both name the resource. */
  public enum Kind {
    /** Unique in the cluster. */
    ADDRESS,
    /** Loses data if it is active on two nodes. */
    STORAGE,
    /** May run once on each node. */
    SERVICE,
    /** Acts on every call, and holds nothing that another line could depend on. */
    STATELESS;

    /**
     * Whether a resource may run on only one node at a time.
     *
     * @param samePreferredNode whether the lines that name it prefer the same node
     */
    public boolean isExclusive(boolean samePreferredNode) {
      return switch (this) {
        case ADDRESS -> true;
        case STORAGE, SERVICE -> samePreferredNode;
        case STATELESS -> false;
      };
    }
  }

  private static final List<String> ADDRESSES = List.of("IPaddr", "IPaddr2", "IPv6addr", "floatip");
  private static final List<String> CLOUD_ADDRESSES =
      List.of(
          "floatip",
          "awseip",
          "awsvip",
          "aws-vpc-move-ip",
          "gcp-vpc-move-vip",
          "gcp-vpc-move-route");
  private static final List<String> STATELESS = List.of("MailTo", "Delay", "SendArp");

  private static final Pattern DEVICE = Pattern.compile("(/dev/|UUID=|LABEL=|-[LU]).+");

  /** The types of file systems that several kernels may have open at the same time. */
  public static final List<String> CLUSTER_FILE_SYSTEMS = List.of("gfs2", "ocfs2");

  private static final List<String> STORAGE =
      List.of("Filesystem", "drbddisk", "drbd", "LVM", "LVM-activate", "Raid1", "mdraid", "ZFS");

  public static ResourceIdentity of(Resource resource) {
    String key = resource.key().what();
    Optional<AddressArgument> address = AddressArgument.of(resource);
    if (address.isPresent()) {
      // A router has the same link-local address on each of its links.
      String zone = key.startsWith("fe80:") ? "%" + address.get().interfaceName() : "";
      return new ResourceIdentity(Kind.ADDRESS, key + zone);
    }
    String script = resource.script();
    List<String> arguments = resource.arguments();
    if (namesOcfAgent(resource)) {
      // [provider] type instance: the last two select the parameter file.
      String type = agentOf(resource);
      return new ResourceIdentity(kindOfAgent(type), "OCF::" + type + "::" + arguments.getLast());
    }
    return new ResourceIdentity(
        kindOfAgent(script), namesDevice(resource) ? arguments.getFirst() : key);
  }

  /** Whether the resource is neither an address nor storage, and holds a state. */
  public static boolean isService(Resource resource) {
    return of(resource).kind == Kind.SERVICE;
  }

  /** Whether the resource is a service that can crash. A timer has no process of its own. */
  public static boolean needsMonitor(Resource resource) {
    return isService(resource) && !resource.text().endsWith(".timer");
  }

  /**
   * Whether the resource is storage whose status reports "running" only on its owner. Unlike {@code
   * drbddisk}, the init script and the OCF agent {@code drbd} also report that for a secondary.
   */
  public static boolean isExclusiveStorage(Resource resource) {
    return of(resource).kind == Kind.STORAGE && !agentOf(resource).equals("drbd");
  }

  /**
   * Whether the resource mounts a file system that only one kernel may have open. That is assumed
   * of the OCF agent and of mount units, whose settings are not in haresources.
   */
  public static boolean isExclusiveMount(Resource resource) {
    if (!resource.script().equals("Filesystem")) {
      return agentOf(resource).equals("Filesystem") || resource.script().endsWith(".mount");
    }
    List<String> arguments = resource.arguments();
    // A link to a device, or an image file; two slashes begin a CIFS share.
    boolean localPath = !arguments.isEmpty() && arguments.getFirst().matches("/[^/].*");
    return (namesDevice(resource) || localPath)
        && arguments.stream()
            .noneMatch(it -> CLUSTER_FILE_SYSTEMS.contains(it) || it.matches("(.*,)?r?bind(,.*)?"));
  }

  /**
   * Whether the resource loses data if it is active on two nodes, as far as its name tells. That
   * includes a read-only mount, which replays the journal. Network and cluster file systems do
   * their own locking.
   */
  public static boolean needsFencing(Resource resource) {
    boolean isMount =
        agentOf(resource).equals("Filesystem") || resource.script().endsWith(".mount");
    return isMount ? isExclusiveMount(resource) : isExclusiveStorage(resource);
  }

  public static boolean isNfsExport(Resource resource) {
    return resource.text().matches("OCF::([^:]+::)?exportfs::[^:]+");
  }

  private static boolean namesDevice(Resource resource) {
    return resource.script().equals("Filesystem")
        && !resource.arguments().isEmpty()
        && DEVICE.matcher(resource.arguments().getFirst()).matches();
  }

  /**
   * The identity of the resource, and for a {@code Filesystem} also that of its mount point: its
   * status reports "running" whichever device is mounted there.
   */
  public static List<ResourceIdentity> withMountPoint(Resource resource) {
    if (!resource.script().equals("Filesystem") || resource.arguments().size() < 2) {
      return List.of(of(resource));
    }
    String directory = resource.arguments().get(1).replaceFirst("/+$", "");
    return List.of(of(resource), new ResourceIdentity(Kind.STORAGE, directory));
  }

  /**
   * Whether the resources to its right in a line must stop before it does. They need not for an
   * address or a stateless resource.
   */
  public static boolean isDependency(Resource resource) {
    Kind kind = of(resource).kind;
    return kind == Kind.STORAGE || kind == Kind.SERVICE;
  }

  /**
   * Whether its start directs an address at a cloud provider to this node. Such a start may be
   * repeated while the resource runs, which is not known of any other script.
   */
  public static boolean isCloudAddress(Resource resource) {
    return CLOUD_ADDRESSES.contains(agentOf(resource));
  }

  /** Whether its start removes and adds the address even if that already leads to this node. */
  public static boolean isInterruptedByStart(Resource resource) {
    return agentOf(resource).equals("gcp-vpc-move-route");
  }

  /** The type of an OCF resource; the script of any other. */
  public static String agentOf(Resource resource) {
    List<String> arguments = resource.arguments();
    return namesOcfAgent(resource) ? arguments.get(arguments.size() - 2) : resource.script();
  }

  private static boolean namesOcfAgent(Resource resource) {
    return resource.script().equals("OCF") && resource.arguments().size() >= 2;
  }

  private static Kind kindOfAgent(String agent) {
    if (ADDRESSES.contains(agent)) {
      return Kind.ADDRESS;
    }
    if (STATELESS.contains(agent)) {
      return Kind.STATELESS;
    }
    return STORAGE.contains(agent) || agent.endsWith(".mount") ? Kind.STORAGE : Kind.SERVICE;
  }

  /**
   * Lines that have one of these keys in common need the same owner: any lines with the same
   * address, and lines of one node with the same resource.
   */
  public static List<String> colocationKeys(Group line) {
    return line.resources().stream()
        .map(ResourceIdentity::of)
        .filter(it -> it.kind != Kind.STATELESS)
        .map(it -> it.kind == Kind.ADDRESS ? it.name : line.preferredNode() + " " + it.name)
        .distinct()
        .toList();
  }
}
