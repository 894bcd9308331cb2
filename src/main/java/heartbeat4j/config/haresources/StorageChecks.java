package heartbeat4j.config.haresources;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Hazard;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Exclusivity;
import heartbeat4j.protocol.model.policy.StorageConflict;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates the storage of all lines, once the {@code exclusive} directives are resolved. */
public final class StorageChecks {
  private StorageChecks() {}

  public static void run(ConfigDraft draft, List<Group> groups) {
    Exclusivity exclusivity = draft.exclusive.exclusivity();
    for (StorageConflict conflict : StorageConflict.of(groups, exclusivity)) {
      draft.hazards.add(
          Hazard.report(
              draft.groupPlaces.get(conflict.group()),
              describe(conflict, draft.groupPlaces.get(conflict.other())),
              policy ->
                  StorageConflict.of(policy).stream()
                      .anyMatch(it ->
                          it.kind() == conflict.kind()
                              && it.subject().equals(conflict.subject()))));
    }
    if (draft.nodes.size() < 2 || draft.exclusionGuarantee().protectsStorage()) {
      return;
    }
    Set<ResourceIdentity> reported = new HashSet<>();
    for (Group group : groups) {
      for (Resource resource : group.resources()) {
        if (exclusivity.isUnacknowledged(resource) && reported.add(ResourceIdentity.of(resource))) {
          warnOfManualTakeover(draft, draft.groupPlaces.get(group.name()), resource);
        }
      }
    }
  }

  private static String describe(StorageConflict conflict, Place other) {
    String subject = ConfigText.quoted(conflict.subject());
    return switch (conflict.kind()) {
      case ON_TWO_NODES ->
          ("%s is also in line %d, which belongs to another node, so it would be active on both"
                  + " nodes, even with fencing; give both lines to one node, or, if each node has"
                  + " its own, add to ha.cf: exclusive RESOURCE no")
              .formatted(subject, other.line());
      case MOUNTED_BELOW ->
          ("the stop of the group %s also unmounts this group's file system below %s; put both on"
                  + " one line, or mount it elsewhere")
              .formatted(ConfigText.quoted(conflict.other().text()), subject);
    };
  }

  private static void warnOfManualTakeover(ConfigDraft draft, Place place, Resource resource) {
    List<String> nodes = draft.nodesWithoutFenceDevice().stream().map(NodeName::text).toList();
    place.warn(
        "without fencing, storage resource %s does not fail over from a silent node until you run"
            + " ha fence-confirm; %s, or accept that in ha.cf with: exclusive %s yes",
        ConfigText.quoted(resource.text()),
        draft.stonithHosts.isEmpty()
            ? "configure a fencing device, or quorum with \"self_fence watchdog\""
            : "add a fencing device (stonith_host) for " + String.join(", ", nodes),
        ConfigText.printable(resource.text()));
  }
}
