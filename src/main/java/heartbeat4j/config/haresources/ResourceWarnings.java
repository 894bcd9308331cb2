package heartbeat4j.config.haresources;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.host.AgentChecks;
import heartbeat4j.config.host.BootServices;
import heartbeat4j.config.host.HeartbeatFiles;
import heartbeat4j.config.host.Prerequisites;
import heartbeat4j.config.host.SafeFiles;
import heartbeat4j.config.host.SystemdUnits;
import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.config.model.Capability;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.Hazard;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Warns about resources that are accepted at startup but would fail or surprise at a takeover. */
final class ResourceWarnings {
  private static final String PATTERN_CHARACTERS = "+()[]{}*?|^$\\";

  private final ConfigDraft draft;

  /** The prefix of the variables that a lease-aware script uses; IPaddr delegates to IPaddr2. */
  private static final String LEASE_VARIABLE_PREFIX = "HA_ADDRESS_";

  /** Each bundled script has this in its header; one that has replaced it has other rules. */
  private static final String BUNDLED_MARK = "haresources:";

  private final HostFacts host;
  private final AddressWarnings addresses;
  private final BootServices bootServices;
  private final SystemdUnits units;
  private final AgentChecks agents;
  private final ExclusionChecks exclusion;
  private final ReservedIps reservedIps;
  private final DatabaseChecks databases;
  private final Map<String, Place> places = new HashMap<>();

  private final Prerequisites prerequisites;
  private final Set<Capability> needed = EnumSet.noneOf(Capability.class);
  private final Set<String> checked = new HashSet<>();

  ResourceWarnings(ConfigDraft draft) {
    this.draft = draft;
    this.host = draft.hostFacts;
    this.addresses = new AddressWarnings(host);
    this.exclusion = new ExclusionChecks(draft);
    this.reservedIps = new ReservedIps(host);
    this.bootServices = new BootServices(host);
    this.databases = new DatabaseChecks(draft, bootServices);
    this.units = new SystemdUnits(host);
    this.agents = new AgentChecks(host);
    this.prerequisites = new Prerequisites(host);
  }

  void check(Place place, Group group) {
    String key = group.name().text();
    places.put(key, place);
    if (key.chars().anyMatch(c -> PATTERN_CHARACTERS.indexOf(c) >= 0)) {
      place.warn(
          "Heartbeat reads the first resource %s as a pattern and never starts this"
              + " group; heartbeat4j takes it literally",
          ConfigText.quoted(key));
    }
    boolean mayRunHere = draft.mayRunHere(group);
    group.resources().forEach(resource -> check(place, resource, mayRunHere));
    if (mayRunHere) {
      checkCapabilities(place, group);
    }
    checkNfsExportOrder(place, group);
    exclusion.checkGroup(place, group);
    databases.checkGroup(place, group);
  }

  private void check(Place place, Resource resource, boolean mayRunHere) {
    String quotedResource = ConfigText.quoted(resource.text());
    String script = resource.script();
    if (script.endsWith("\\")) {
      place.warn(
          "%s: a backslash continues a line only as its very last character", quotedResource);
      return;
    }
    if (prerequisites.isBuiltInLoadBalancer(resource)
        || DatabaseResource.of(resource).isPresent()
        || databases.namesUnknownDriver(resource)) {
      return;
    }
    List<String> missing = prerequisites.describeMissingFiles(resource);
    missing.forEach(finding -> addresses.reportMissingScript(place, resource, finding, mayRunHere));
    if (mayRunHere) {
      checkOnThisHost(place, resource, missing);
    }
    reservedIps.warnIfSecondReservedIp(place, resource);
    if (script.startsWith("IPv6addr") && resource.arguments().size() != 1) {
      place.warn("%s: \"::\" separates arguments; write the IPv6 address in full", quotedResource);
    }
    AddressArgument.of(resource)
        .ifPresent(argument -> addresses.check(place, resource, argument, mayRunHere));
  }

  private void checkOnThisHost(Place place, Resource resource, List<String> missing) {
    String script = resource.script();
    Optional<String> path = prerequisites.scriptPath(resource);
    if (path.isEmpty()) {
      if (missing.isEmpty() && AgentAdapter.named(script).isEmpty()) {
        units.unitOf(resource).ifPresent(unit -> warnIfUnitStartsAtBoot(place, unit));
      }
    } else if (checked.add(script)) {
      checkPermissions(place, script, path.get());
      HeartbeatFiles.findMissing(host, path.get()).forEach(finding -> place.warn("%s", finding));
      bootServices.bootStartWarning(script).ifPresent(finding -> place.warn("%s", finding));
      AddressArgument.of(resource).ifPresent(_ -> checkLeaseSupport(place, script, path.get()));
    }
    BundledArguments.findFault(resource)
        .filter(
            _ -> host.readResourceScript(script).map(it -> it.contains(BUNDLED_MARK)).orElse(true))
        .map(it -> ConfigText.quoted(resource.text()) + ": " + it)
        .ifPresent(it ->
            draft.hazards.add(
                Hazard.report(place, it, running -> runs(running, resource::equals))));
    if (script.equals("Filesystem") && resource.arguments().size() > 1) {
      warnIfUnitStartsAtBoot(place, SystemdUnits.mountUnitName(resource.arguments().get(1)));
    }
    if (script.equals("OCF") && missing.isEmpty() && path.isPresent() && host.areFilesKnown()) {
      agents.checkParameters(place, resource);
    }
    agents.checkPortblock(place, resource);
  }

  /** Each capability is reported once, at the first group that needs it on this node. */
  private void checkCapabilities(Place place, Group group) {

    for (Resource resource : group.resources()) {
      for (Capability capability : Capability.neededBy(resource)) {
        if (needed.add(capability) && host.lacksCapability(capability)) {
          place.warn("%s", capability.missingMessage());
        }
      }
    }
  }

  /** An NFS client waits for a server that is away, but not for an export that is missing. */
  private static void checkNfsExportOrder(Place place, Group group) {
    Optional<Resource> lastAddress = Optional.empty();
    Optional<Resource> laterExport = Optional.empty();
    for (Resource resource : group.resources()) {
      if (ResourceIdentity.of(resource).kind() == ResourceIdentity.Kind.ADDRESS) {
        lastAddress = Optional.of(resource);
        laterExport = Optional.empty();
      } else if (ResourceIdentity.isNfsExport(resource)) {
        laterExport = Optional.of(resource);
      }
    }
    if (lastAddress.isPresent() && laterExport.isPresent()) {
      place.warn(
          "%s starts after the address %s and stops before it, so NFS clients get \"Stale file"
              + " handle\" when the group moves; put the address after the export",
          ConfigText.quoted(laterExport.get().text()), ConfigText.quoted(lastAddress.get().text()));
    }
  }

  private void warnIfUnitStartsAtBoot(Place place, String unit) {
    if (checked.add(unit)) {
      bootServices.bootStartWarning(unit).ifPresent(finding -> place.warn("%s", finding));
    }
  }

  /** Warns about an address script without lease support; all bundled scripts have it. */
  private void checkLeaseSupport(Place place, String script, String path) {
    boolean leaseEnabled = !(draft.lease instanceof AddressLease.Off);
    if (leaseEnabled
        && host.readResourceScript(script)
            .filter(t -> !t.contains(LEASE_VARIABLE_PREFIX))
            .isPresent()) {
      place.warn(
          "%s does not support address leases: if this daemon hangs or is killed, its"
              + " virtual IPs stay here while the peer takes them over",
          ConfigText.printable(path));
    }
  }

  /** Whoever can change the daemon's own copy of a script can change the daemon too. */
  private void checkPermissions(Place place, String script, String path) {
    for (String fault : SafeFiles.findFaults(host, path, /* executed= */ true)) {
      if (isPartOfTheProgram(path)) {
        place.warn("%s", fault);
      } else {
        draft.hazards.add(
            Hazard.report(
                place, fault, running -> runs(running, it -> it.script().equals(script))));
      }
    }
  }

  private boolean isPartOfTheProgram(String path) {
    return !path.startsWith(host.configDirectory() + "/") && !path.startsWith("/etc/init.d/");
  }

  private static boolean runs(Policy policy, Predicate<Resource> wanted) {
    return policy.groups().stream().flatMap(it -> it.resources().stream()).anyMatch(wanted);
  }

  /** Runs the checks that need the whole file. */
  void runWholeFileChecks(List<Group> groups) {
    checkOverlappingGroups(groups);
    databases.checkOtherServices();
    OwnAddresses.check(draft, addresses.virtualIps());
    addresses.checkRoutes();
    draft.addressFaults.addAll(addresses.faults());
  }

  /** Heartbeat merges two lines if the first resource of one also occurs in the other. */
  private void checkOverlappingGroups(List<Group> groups) {
    for (Group group : groups) {
      for (Resource resource : group.resources()) {
        Place otherGroupPlace = places.get(resource.text());
        boolean own = resource.text().equals(group.name().text());
        if (otherGroupPlace != null && !own) {
          otherGroupPlace.warn(
              "%s also occurs in the group %s; Heartbeat would mix the two groups"
                  + " up and fail to start them",
              ConfigText.quoted(resource.text()), ConfigText.quoted(group.name().text()));
        }
      }
    }
  }
}
