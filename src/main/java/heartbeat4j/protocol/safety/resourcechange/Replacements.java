package heartbeat4j.protocol.safety.resourcechange;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ConfigDigest.Dependencies;
import heartbeat4j.protocol.model.message.ConfigDigest.Held;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Rule H9: decides whether two services or disks may be one thing under two names, such as {@code
 * /dev/sdb1} and its UUID. They are known to be distinct only if one version of haresources names
 * both, or if their roles show that each replaces another resource. The role of a service is its
 * script, and that of a {@code Filesystem} is its mount point.
 */
final class Replacements {
  /** The checksums of a service or disk. */
  private record Checksums(String identity, String role) {}

  private final Map<String, Checksums> checksumCache = new TreeMap<>();

  /**
   * The identities and roles of the services and disks in this node's haresources, and the {@link
   * #perNodeRole} of each one that lines of different nodes name.
   */
  private SortedSet<String> configured = new TreeSet<>();

  /**
   * By the identity of a removed resource, the last value of {@link #configured} that had it. An
   * entry ends with the first heartbeat after the resource has stopped.
   */
  private final Map<String, SortedSet<String>> lastConfiguredWith = new TreeMap<>();

  Replacements(List<Group> lines) {
    setLines(lines);
  }

  void setLines(List<Group> lines) {
    checksumCache.clear();
    SortedSet<String> former = configured;
    former.forEach(checksum -> lastConfiguredWith.put(checksum, former));
    configured = new TreeSet<>();
    Map<String, NodeName> firstNodes = new TreeMap<>();
    for (Group line : lines) {
      NodeName node = line.preferredNode();
      for (Checksums each : checksumsOf(line.resources()).toList()) {
        configured.addAll(List.of(each.identity(), each.role()));
        if (!firstNodes.computeIfAbsent(each.identity(), _ -> node).equals(node)) {
          configured.add(perNodeRole(each));
        }
      }
    }
    lastConfiguredWith.keySet().removeAll(configured);
  }

  /** Call this while every running resource is in haresources. */
  void forgetRemovedResources() {
    lastConfiguredWith.clear();
  }

  /** What a peer needs to apply this rule to the resources that this node runs or wants. */
  Dependencies describe(List<Resource> running, List<Resource> wanted) {
    SortedMap<String, String> roles = new TreeMap<>();
    SortedSet<String> known = new TreeSet<>(configured);
    for (Checksums each : Stream.concat(checksumsOf(running), checksumsOf(wanted)).toList()) {
      roles.put(each.identity(), each.role());
      if (!configured.contains(each.identity())) {
        known.retainAll(configuredWith(each));
      }
    }
    return roles.isEmpty() ? Dependencies.NONE : new Dependencies(roles, known);
  }

  /** Empty for a resource that a previous daemon has left running: its file is not known. */
  private Set<String> configuredWith(Checksums removed) {
    return lastConfiguredWith.getOrDefault(removed.identity(), new TreeSet<>());
  }

  /** Whether the configured resource may be another name of one that this node still runs. */
  boolean mayReplace(Resource resource, Resource running) {
    return checksumsOf(List.of(running))
        .anyMatch(other -> mayReplace(resource, other, configuredWith(other)));
  }

  /**
   * Whether the configured resource may be another name of one that a peer lists.
   *
   * @param selected selects the peer's resources by their identity
   */
  boolean mayReplaceAny(Resource resource, Dependencies peer, Predicate<String> selected) {
    return peer.roles().entrySet().stream()
        .filter(it -> it.getKey().equals(Held.MANY) || selected.test(it.getKey()))
        .map(it -> new Checksums(it.getKey(), it.getValue()))
        .anyMatch(other -> mayReplace(resource, other, peer.known()));
  }

  /** Whether this node's file and the peer's both let the service run once on each node. */
  boolean runsPerNodeInBothFiles(Resource resource, Dependencies peer) {
    return ResourceIdentity.isService(resource)
        && checksumsOf(List.of(resource))
            .map(Replacements::perNodeRole)
            .anyMatch(it -> configured.contains(it) && peer.known().contains(it));
  }

  private static String perNodeRole(Checksums resource) {
    return ConfigChecksums.checksum("per node " + resource.identity());
  }

  private boolean mayReplace(Resource resource, Checksums other, Set<String> otherFile) {
    return !configured.contains(other.identity())
        && checksumsOf(List.of(resource))
            .anyMatch(own ->
                !otherFile.contains(own.identity())
                    && !haveDistinctRoles(
                        own, other, otherFile, ResourceIdentity.isService(resource)));
  }

  /**
   * The local resource has a counterpart in the other file, and that is not the other resource. For
   * storage, the other one needs a counterpart too, because a disk may have moved to that mount
   * point.
   */
  private boolean haveDistinctRoles(
      Checksums own, Checksums other, Set<String> otherFile, boolean service) {
    return !own.role().equals(other.role())
        && otherFile.contains(own.role())
        && (service || configured.contains(other.role()));
  }

  private Stream<Checksums> checksumsOf(List<Resource> resources) {
    return resources.stream()
        .filter(ResourceIdentity::isDependency)
        .map(it -> checksumCache.computeIfAbsent(it.key().what(), _ -> computeChecksums(it)));
  }

  /** The identity is one of the checksums by which heartbeats list the resource. */
  private static Checksums computeChecksums(Resource resource) {
    boolean service = ResourceIdentity.isService(resource);
    String identity = service ? resource.key().what() : ResourceIdentity.of(resource).name();
    return new Checksums(
        ConfigChecksums.checksum(identity),
        ConfigChecksums.checksum("role " + roleOf(resource, identity)));
  }

  private static String roleOf(Resource resource, String identity) {
    List<String> arguments = resource.arguments();
    if (resource.script().equals("Filesystem") && arguments.size() > 1) {
      return arguments.get(1);
    }
    // The arguments of OCF and of other storage say what the resource is, not how it runs.
    return ResourceIdentity.isService(resource) && !resource.script().equals("OCF")
        ? resource.script()
        : identity;
  }
}
