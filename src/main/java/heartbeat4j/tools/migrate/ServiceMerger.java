package heartbeat4j.tools.migrate;

import heartbeat4j.balancer.config.FileLayout.Entry;
import heartbeat4j.balancer.config.FileLayout.Service;
import heartbeat4j.tools.migrate.keepalived.ServerPool;
import heartbeat4j.tools.migrate.keepalived.ServerPool.Setting;
import heartbeat4j.tools.migrate.keepalived.ShellText;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Merges the services of all hosts into one file, in which each node keeps its own settings. */
final class ServiceMerger {
  /** The nodes whose keepalived.conf was read. */
  private final List<String> hosts;

  /** The other nodes, which get the services of the first host. */
  private final List<String> peers;

  private final CheckScript scripts;
  private final Remarks remarks;

  ServiceMerger(List<String> hosts, List<String> nodes, CheckScript scripts, Remarks remarks) {
    this.hosts = hosts;
    this.peers = nodes.stream().filter(node -> !hosts.contains(node)).toList();
    this.scripts = scripts;
    this.remarks = remarks;
  }

  List<Service> merge(List<GeneratedService> all) {
    Map<String, List<GeneratedService>> byService =
        all.stream()
            .collect(
                Collectors.groupingBy(
                    GeneratedService::addressAndProtocol, LinkedHashMap::new, Collectors.toList()));
    Map<String, List<GeneratedService>> byAddress =
        all.stream().collect(Collectors.groupingBy(it -> it.address().scriptArgument()));
    List<List<GeneratedService>> ordered = new ArrayList<>(byService.values());
    // The default ipvs_syncid depends on a node's first service, so common services come first.
    ordered.sort(Comparator.comparing(versions -> versions.size() < hosts.size()));
    List<Service> merged = new ArrayList<>();
    for (List<GeneratedService> versions : ordered) {
      for (GeneratedService version : versions) {
        List<String> nodes =
            versions.stream().filter(version::hasSameSettings).map(GeneratedService::node).toList();
        if (nodes.getFirst().equals(version.node())) {
          List<Entry> entries = new ArrayList<>(nodesDirective(version, nodes));
          entries.addAll(version.service().entries());
          entries.addAll(
              scriptDirectives(version, byAddress.get(version.address().scriptArgument())));
          if (needsFailover(version, versions)) {
            entries.add(Entry.of("failover", "yes"));
          }
          merged.add(new Service(version.service().title(), entries));
        }
      }
    }
    return merged;
  }

  private List<Entry> nodesDirective(GeneratedService service, List<String> nodes) {
    if (nodes.containsAll(hosts)) {
      return List.of();
    }
    List<String> named = new ArrayList<>(nodes);
    remarks.note(
        service.pool().place,
        "%s: the hosts differ, so this virtual_server applies only to %s",
        service.address().title(),
        String.join(", ", nodes));
    if (nodes.contains(hosts.getFirst()) && !peers.isEmpty()) {
      named.addAll(peers);
      remarks.reportDifferent(
          service.pool().place,
          "%s: no file was read for %s, so the settings of %s apply there; correct"
              + " nodes in ldirectord.cf if necessary",
          service.address().title(),
          String.join(", ", peers),
          hosts.getFirst());
    }
    return List.of(Entry.of("nodes", String.join(",", named)));
  }

  /** A script is told neither the node nor the protocol, so it gets them where they matter. */
  private List<Entry> scriptDirectives(
      GeneratedService service, List<GeneratedService> sameAddress) {
    String label = ShellText.sanitizeName(service.node()) + " " + service.protocol();
    List<Entry> entries = new ArrayList<>();
    service
        .commands()
        .forEach((directive, cases) -> {
          boolean shared =
              sameAddress.stream()
                  .map(other -> other.commands().getOrDefault(directive, cases))
                  .allMatch(cases::equals);
          entries.add(scripts.add(directive, shared ? "" : label, cases));
        });
    return entries;
  }

  /**
   * Recognises the recipe in which a host stops keepalived when its only real server fails, so that
   * the address moves. That command has no effect after the migration.
   */
  private boolean needsFailover(GeneratedService service, List<GeneratedService> versions) {
    ServerPool pool = service.pool();
    Optional<String> command =
        Optional.of(pool.servers)
            .filter(servers -> servers.size() == 1)
            .map(servers -> servers.getFirst().notifyCommands.get("notify_down"))
            .map(Setting::value);
    boolean failover =
        ServerPool.controlsKeepalived(pool.quorum.getOrDefault("quorum_down", ""))
            || command.filter(ServerPool::controlsKeepalived).isPresent()
            || (command.isPresent() && pool.fallback.isEmpty() && hasOwnServer(service, versions));
    if (failover) {
      remarks.reportDifferent(
          pool.place,
          "%s: the command for a failed server appears to stop keepalived, so"
              + " ldirectord.cf has \"failover = yes\", which moves the group"
              + " instead. The node can get the group again when the server"
              + " recovers. Remove that line if the group must stay",
          service.address().title());
    } else if (command.isPresent()) {
      remarks.reportDifferent(
          pool.place,
          "%s: if notify_down stops keepalived to move the address, add \"failover ="
              + " yes\" to this service in ldirectord.cf",
          service.address().title());
    }
    if (command.isPresent() && hosts.size() == 1) {
      remarks.reportDifferent(
          pool.place,
          "%s: all nodes get the real server of %s; if each host has its own, import"
              + " the files of all hosts together",
          service.address().title(),
          service.node());
    }
    return failover;
  }

  /** Whether another host would not use the only real server of this one. */
  private static boolean hasOwnServer(GeneratedService service, List<GeneratedService> versions) {
    ServerPool.Server own = service.pool().servers.getFirst();
    return own.host.text().matches("127\\..*|::1")
        || versions.stream()
            .flatMap(other -> other.pool().servers.stream())
            .anyMatch(other -> !other.host.equals(own.host));
  }
}
