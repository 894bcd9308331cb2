package heartbeat4j.protocol.model.policy;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tells which resources lose data if they are active on two nodes.
 *
 * @param declared the value of the directive {@code exclusive}, by the name of a resource's
 *     identity
 */
public record Exclusivity(SortedMap<String, Boolean> declared) {
  public static final Exclusivity RECOGNISED = new Exclusivity(new TreeMap<>());

  public Exclusivity {
    declared = Collections.unmodifiableSortedMap(new TreeMap<>(declared));
  }

  public boolean includes(Resource resource) {
    return declared.getOrDefault(
        ResourceIdentity.of(resource).name(), ResourceIdentity.needsFencing(resource));
  }

  public boolean includesAnyOf(Group group) {
    return group.resources().stream().anyMatch(this::includes);
  }

  /** Whether the resource is exclusive, and no directive shows that the operator knows that. */
  public boolean isUnacknowledged(Resource resource) {
    return includes(resource) && !declared.containsKey(ResourceIdentity.of(resource).name());
  }
}
