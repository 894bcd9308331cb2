package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records where each resource has really run, and which hosts were fenced, in order. */
public final class HostHistory {
  /** A resource has begun or ceased to run on a host; the id is a {@link ResourceSlot#id}. */
  public record Change(NodeName host, String id, boolean runs) {}

  /** For each {@link ResourceSlot#id}, the hosts that ran the resource after each change. */
  private final Map<String, List<Set<NodeName>>> hostsByResource = new HashMap<>();

  private final List<Change> changes = new ArrayList<>();
  private final List<NodeName> fenced = new ArrayList<>();
  private final List<NodeName> selfFenced = new ArrayList<>();

  /** The successive sets of hosts that ran the resource; empty if it has never run. */
  public List<Set<NodeName>> hostsOf(Resource resource) {
    return List.copyOf(hostsByResource.getOrDefault(resource.key().what(), List.of()));
  }

  /** The starts and stops of all resources on that host. */
  public List<Change> changesOn(NodeName host) {
    return changes.stream().filter(it -> it.host().equals(host)).toList();
  }

  /** The hosts that a fence device has powered off. */
  public List<NodeName> fenced() {
    return List.copyOf(fenced);
  }

  /** The hosts that were reset by their own watchdog or rebooted by their own daemon. */
  public List<NodeName> selfFenced() {
    return List.copyOf(selfFenced);
  }

  void onResourceChanged(NodeName host, ResourceSlot slot, boolean runs) {
    List<Set<NodeName>> history =
        hostsByResource.computeIfAbsent(slot.id(), _ -> new ArrayList<>());
    Set<NodeName> hosts = new HashSet<>(history.isEmpty() ? Set.of() : history.getLast());
    if (runs ? hosts.add(host) : hosts.remove(host)) {
      history.add(hosts);
      changes.add(new Change(host, slot.id(), runs));
    }
  }

  void onFenced(NodeName host) {
    fenced.add(host);
  }

  void onSelfFenced(NodeName host) {
    selfFenced.add(host);
  }
}
