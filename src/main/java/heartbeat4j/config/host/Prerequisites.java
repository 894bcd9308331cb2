package heartbeat4j.config.host;

import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.config.model.Capability;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.secrets.MessageMasker;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds what this host lacks to start a resource: its script, agent or unit, or a capability. Each
 * finding states cause and fix. An instance serves one pass, because it caches where scripts are.
 */
public final class Prerequisites {
  private final HostFacts host;
  private final SystemdUnits units;
  private final AgentChecks agents;
  private final Map<String, Optional<String>> scripts = new HashMap<>();

  public Prerequisites(HostFacts host) {
    this.host = host;
    this.units = new SystemdUnits(host);
    this.agents = new AgentChecks(host);
  }

  /** Each finding with the groups that it affects, of those that this node may own. */
  public static Map<String, Set<GroupName>> findMissing(
      Policy policy, HostFacts host, Predicate<Capability> isMissing) {
    Prerequisites prerequisites = new Prerequisites(host);
    Map<String, Set<GroupName>> missing = new LinkedHashMap<>();
    for (Group group : policy.groups()) {
      if (policy.allowedOwners(group).contains(policy.self())) {
        for (String finding : prerequisites.findMissing(group, isMissing)) {
          missing.computeIfAbsent(finding, _ -> new LinkedHashSet<>()).add(group.name());
        }
      }
    }
    return missing;
  }

  private List<String> findMissing(Group group, Predicate<Capability> isMissing) {
    List<String> findings = new ArrayList<>();
    boolean afterStorage = false;
    for (Resource resource : group.resources()) {
      if (!(afterStorage && linksToMissingFile(resource))) {
        findings.addAll(describeMissingFiles(resource));
      }
      Capability.neededBy(resource).stream()
          .filter(isMissing)
          .forEach(capability -> findings.add(capability.missingMessage()));
      afterStorage |= ResourceIdentity.of(resource).kind() == ResourceIdentity.Kind.STORAGE;
    }
    return findings;
  }

  /**
   * Whether the script or parameter file is a dangling symbolic link. Its target may be on the
   * group's own disk, which only the owner has mounted.
   */
  private boolean linksToMissingFile(Resource resource) {
    List<String> paths = new ArrayList<>();
    paths.add(host.configDirectory() + "/resource.d/" + resource.script());
    paths.add("/etc/init.d/" + resource.script());
    agents.parameterFile(resource).ifPresent(paths::add);
    return paths.stream()
        .anyMatch(path ->
            host.directoryEntry(path).filter(HostFacts.Entry::isLink).isPresent()
                && host.fileKind(path) == HostFacts.FileKind.MISSING);
  }

  public Optional<String> scriptPath(Resource resource) {
    return scripts.computeIfAbsent(resource.script(), host::resourceScriptPath);
  }

  /** Whether the resource is the daemon's built-in load balancer. */
  public boolean isBuiltInLoadBalancer(Resource resource) {
    return resource.script().equals("director")
        || (resource.script().equals("ldirectord") && scriptPath(resource).isEmpty());
  }

  /** The findings also reach the status, so they have no secrets. */
  public List<String> describeMissingFiles(Resource resource) {
    return findMissingFiles(resource).stream().map(MessageMasker::maskByContext).toList();
  }

  private List<String> findMissingFiles(Resource resource) {
    if (isBuiltInLoadBalancer(resource) || DatabaseResource.of(resource).isPresent()) {
      return List.of();
    }
    if (scriptPath(resource).isPresent()) {
      boolean agent = resource.script().equals("OCF") && host.areFilesKnown();
      return agent ? agents.findMissingPrerequisites(resource).stream().toList() : List.of();
    }
    Optional<AgentAdapter> adapter = AgentAdapter.named(resource.script());
    if (adapter.isPresent()) {
      return agents.findMissingPrerequisites(resource, adapter.get());
    }
    Optional<String> unit = units.unitOf(resource);
    if (unit.isPresent()) {
      return unitProblem(unit.get()).stream().toList();
    }
    return List.of(
        ("there is no executable script %s in resource.d or /etc/init.d;"
                + " starting this resource fails%s")
            .formatted(ConfigText.quoted(resource.script()), ipv6SyntaxHint(resource)));
  }

  private Optional<String> unitProblem(String unit) {
    String quotedUnit = ConfigText.quoted(unit);
    if (!units.isInstalled(unit)) {
      return Optional.of(
          "there is no systemd unit %s; install it, or correct the name".formatted(quotedUnit));
    }
    if (units.isMasked(unit)) {
      return Optional.of(
          "%s is masked and cannot start; run \"systemctl unmask %s\""
              .formatted(quotedUnit, ConfigText.printable(unit)));
    }
    return units.isSystemdRunning()
        ? Optional.empty()
        : Optional.of(quotedUnit + " is a systemd unit, but this host does not run systemd");
  }

  /** The colons of a bare IPv6 address are taken for argument separators. */
  private static String ipv6SyntaxHint(Resource resource) {
    String address = ConfigText.beforeAnyOf("/", resource.text());
    return IpParser.parseV6(address).isPresent() ? "; write IPv6addr:: before an IPv6 address" : "";
  }
}
