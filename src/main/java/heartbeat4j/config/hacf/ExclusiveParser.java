package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.protocol.model.policy.Exclusivity;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Collects the {@code exclusive} lines, and resolves their names to resources. */
public final class ExclusiveParser {
  /** The type of a file system in an OCF parameter file or in a mount unit. */
  private static final Pattern TYPE =
      Pattern.compile(
          "(?m)^\\s*(?:export\\s+)?(?:(?:OCF_RESKEY_)?fstype|Type)\\s*=\\s*[\"']?([^\\s\"']*)");

  private static final List<String> SHAREABLE_TYPES =
      List.of("nfs", "nfs4", "cifs", "smb3", "ceph", "glusterfs", "gfs2", "ocfs2", "tmpfs");

  private record Line(Place place, String name, boolean exclusive) {}

  private final List<Line> lines = new ArrayList<>();
  private final SortedMap<String, Boolean> declared = new TreeMap<>();

  void parseLine(Place place, List<String> words) {
    String value = words.size() == 2 ? ConfigText.lowerCase(words.getLast()) : "";
    if (value.equals("yes") || value.equals("no")) {
      lines.add(new Line(place, words.getFirst(), value.equals("yes")));
    } else {
      place.error(
          "exclusive: expected one resource, and then yes or no; write for example"
              + " \"exclusive Filesystem::/dev/sdb1::/data::ext4 yes\"");
    }
  }

  public void resolve(HealthTargets targets, List<Group> groups, HostFacts host) {
    for (Line line : lines) {
      List<Resource> ofScript =
          groups.stream()
              .flatMap(it -> it.resources().stream())
              .filter(it -> it.script().equals(line.name))
              .toList();
      // A line that only acknowledges disks stays valid when another disk is added.
      if (line.exclusive
          && ofScript.size() > 1
          && ofScript.stream().allMatch(ResourceIdentity::needsFencing)) {
        ofScript.forEach(it -> declare(line, it));
      } else {
        targets
            .resolveOrReport(line.place, line.name)
            .ifPresent(it -> declare(line, resourceOf(it)));
      }
    }
    groups.stream()
        .flatMap(it -> it.resources().stream())
        .filter(it -> ResourceIdentity.isExclusiveMount(it) && hasShareableType(it, host))
        .forEach(it -> declared.putIfAbsent(ResourceIdentity.of(it).name(), false));
  }

  /** A group has the name of its first resource, which is then meant. */
  private static Resource resourceOf(HealthTargets.Target target) {
    return target.resource().orElse(target.group().resources().getFirst());
  }

  private void declare(Line line, Resource resource) {
    ResourceIdentity identity = ResourceIdentity.of(resource);
    String name = ConfigText.printable(line.name);
    if (!ResourceIdentity.isDependency(resource)) {
      line.place.error("exclusive %s: name a disk or a service of that group instead", name);
    } else if (declared.getOrDefault(identity.name(), line.exclusive) != line.exclusive) {
      line.place.error("exclusive %s: an earlier line says the opposite; remove one of them", name);
    } else {
      declared.put(identity.name(), line.exclusive);
    }
  }

  /** False in doubt, such as when the file computes the type. */
  private static boolean hasShareableType(Resource resource, HostFacts host) {
    List<String> types =
        settingsFile(resource, host).flatMap(host::readText).stream()
            .flatMap(it -> TYPE.matcher(it).results())
            .map(it -> it.group(1))
            .toList();
    return !types.isEmpty() && SHAREABLE_TYPES.containsAll(types);
  }

  private static Optional<String> settingsFile(Resource resource, HostFacts host) {
    if (resource.script().endsWith(".mount")) {
      return Optional.of("/etc/systemd/system/" + resource.script());
    }
    return resource.script().equals("OCF")
        ? Optional.of(
            host.configDirectory() + "/conf/OCF/Filesystem/" + resource.arguments().getLast())
        : Optional.empty();
  }

  /** Complete after {@link #resolve}. */
  public Exclusivity exclusivity() {
    return new Exclusivity(declared);
  }
}
