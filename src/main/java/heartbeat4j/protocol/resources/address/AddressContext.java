package heartbeat4j.protocol.resources.address;

import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the parts of {@link AddressMachine} share: its inputs, its addresses and its output. */
final class AddressContext {
  final HostView host;
  ClusterView cluster;
  Policy policy;
  AddressPolicy addressPolicy;

  // Both grow only with the resources that haresources has named.
  private final Map<String, Optional<Vip>> parsed = new LinkedHashMap<>();
  private final Map<String, AddressEntry> entries = new LinkedHashMap<>();
  private final List<AddressAction> actions = new ArrayList<>();
  private final List<Event> reports = new ArrayList<>();

  AddressContext(HostView host, ClusterView cluster, Policy policy, AddressPolicy addressPolicy) {
    this.host = host;
    this.cluster = cluster;
    this.policy = policy;
    this.addressPolicy = addressPolicy;
  }

  Optional<Vip> parseVip(Resource resource) {
    return parseVip(resource.text());
  }

  /** Each resource is parsed once. */
  Optional<Vip> parseVip(String resource) {
    return parsed.computeIfAbsent(resource, text -> host.parseVip(Resource.parse(text)));
  }

  AddressEntry getOrCreateEntry(Vip vip, GroupName group) {
    return entries.computeIfAbsent(vip.id(), _ -> new AddressEntry(vip, group));
  }

  Optional<AddressEntry> findEntry(Vip vip) {
    return Optional.ofNullable(entries.get(vip.id()));
  }

  Collection<AddressEntry> entries() {
    return entries.values();
  }

  /** Empty for a group that a reload has removed. */
  List<Resource> resourcesOf(GroupName name) {
    for (Group group : policy.groups()) {
      if (group.name().equals(name)) {
        return group.resources();
      }
    }
    return List.of();
  }

  List<Vip> vipsOf(GroupName group) {
    List<Vip> vips = new ArrayList<>();
    for (Resource resource : resourcesOf(group)) {
      parseVip(resource).ifPresent(vips::add);
    }
    return vips;
  }

  /** The addresses that a start of the group may still have to add. */
  List<Vip> vipsToAdd(GroupName group) {
    List<Vip> vips = vipsOf(group);
    vips.removeIf(vip -> findEntry(vip).filter(AddressEntry::isLeaseManaged).isPresent());
    return vips;
  }

  void emit(AddressAction action) {
    actions.add(action);
  }

  void log(Notice.Level level, String line) {
    emit(new AddressAction.Log(new Notice(level, line, "")));
  }

  void reportToNode(Event event) {
    reports.add(event);
  }

  /** Reports come last, so that the node's reaction cannot overtake an earlier command. */
  List<AddressAction> drainActions() {
    for (Event event : reports) {
      actions.add(new AddressAction.Report(event));
    }
    List<AddressAction> drained = List.copyOf(actions);
    reports.clear();
    actions.clear();
    return drained;
  }
}
