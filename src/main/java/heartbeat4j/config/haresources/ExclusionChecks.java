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
import java.util.Map;
import java.util.Set;

/** Warns about resources in several lines of one node. */
final class ExclusionChecks {
  private record Line(Place place, Group group) {}

  private final ConfigDraft draft;

  /** For each resource, the first line of each node that names it. */
  private final Map<ResourceIdentity, Map<NodeName, Line>> uses = new HashMap<>();

  ExclusionChecks(ConfigDraft draft) {
    this.draft = draft;
  }

  void checkGroup(Place place, Group group) {
    draft.groupPlaces.put(group.name(), place);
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
}
