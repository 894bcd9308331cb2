package heartbeat4j.config.haresources;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.ResourceIdentity.Kind;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Warns about storage that may be active on two nodes, and about resources in several lines. */
final class ExclusionChecks {
  private record Line(Place place, Group group) {}

  private final ConfigDraft draft;

  /** For each resource, the first line of each node that names it. */
  private final Map<ResourceIdentity, Map<NodeName, Line>> uses = new HashMap<>();

  ExclusionChecks(ConfigDraft draft) {
    this.draft = draft;
  }

  void checkGroup(Place place, Group group) {
    if (draft.nodes.size() > 1) {
      group.resources().forEach(resource -> checkResource(new Line(place, group), resource));
    }
  }

  private void checkResource(Line line, Resource resource) {
    ResourceIdentity identity = ResourceIdentity.of(resource);
    String quotedResource = ConfigText.quoted(resource.text());
    Map<NodeName, Line> earlier = uses.computeIfAbsent(identity, _ -> new LinkedHashMap<>());
    Line sameNode = earlier.get(line.group().preferredNode());
    if (sameNode != null) {
      if (identity.kind() != Kind.ADDRESS
          && identity.kind() != Kind.STATELESS
          && !sameNode.group().equals(line.group())) {
        checkSharedResource(line, sameNode, quotedResource);
      }
    } else if (identity.kind() == Kind.STORAGE) {
      if (earlier.isEmpty()) {
        warnIfStorageUnfenced(line.place(), quotedResource);
      } else {
        warnOfStorageOnTwoNodes(line.place(), earlier.values().iterator().next(), quotedResource);
      }
    }
    earlier.putIfAbsent(line.group().preferredNode(), line);
  }

  private void checkSharedResource(Line line, Line first, String quotedResource) {
    if (!possibleOwners(line.group()).equals(possibleOwners(first.group()))) {
      line.place()
          .warn(
              "%s is shared with line %d, which lists other nodes: both have one"
                  + " owner, and a group does not run on a node it does not"
                  + " list; list the same nodes in both lines",
              quotedResource, first.place().line());
    }
    if (draft.scalars.isSetTo(Directive.GROUPS_MOVE, "alone")) {
      line.place()
          .warn(
              "%s is shared with line %d, so both groups move together despite"
                  + " \"groups_move alone\"; join the lines, or give each its own"
                  + " resource",
              quotedResource, first.place().line());
    }
  }

  private Set<NodeName> possibleOwners(Group group) {
    return Set.copyOf(
        group.order().size() > 1
            ? group.order()
            : draft.nodes.stream().filter(it -> !draft.witnesses.contains(it)).toList());
  }

  private void warnIfStorageUnfenced(Place place, String quotedResource) {
    if (draft.exclusionGuarantee().protectsStorage()) {
      return;
    }
    List<String> nodes = draft.nodesWithoutFenceDevice().stream().map(NodeName::text).toList();
    place.warn(
        "storage resource %s may become active on two nodes, which corrupts its data; %s",
        quotedResource,
        draft.stonithHosts.isEmpty()
            ? "configure a fencing device, or quorum with \"self_fence watchdog\""
            : "add a fencing device (stonith_host) for " + String.join(", ", nodes));
  }

  private static void warnOfStorageOnTwoNodes(Place place, Line other, String quotedResource) {
    place.warn(
        "storage resource %s is also in line %d, which belongs to %s: it will be active on"
            + " both nodes, even with fencing; give both lines to one node",
        quotedResource, other.place().line(), other.group().preferredNode());
  }
}
