package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.VirtualRoute;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes virtual routes and rules as IProute resources, and the monitors that restore them. */
final class RouteResources {
  /** Each monitor runs a script every few seconds; further routes are not monitored. */
  private static final int MONITORS_MAX = 20;

  private RouteResources() {}

  /** The routes and rules of the instances of one group, from all hosts. */
  static List<PerNode<VirtualRoute>> of(
      List<VrrpInstance> members, List<KeepalivedConfig> hosts, List<String> nodes) {
    return PerNode.merge(
        nodes,
        hosts.stream().map(host -> routesOn(host, members)).toList(),
        VirtualRoute::arguments);
  }

  private static List<VirtualRoute> routesOn(KeepalivedConfig host, List<VrrpInstance> members) {
    Set<List<String>> seen = new HashSet<>();
    return ImportedGroups.instancesOn(members, host).stream()
        .flatMap(instance -> instance.routes.stream())
        .filter(route -> seen.add(route.arguments()))
        .toList();
  }

  static String resourceText(PerNode<VirtualRoute> route) {
    return "IProute" + route.option("::") + "::" + String.join("::", route.setting().arguments());
  }

  /** Returns the monitor lines of ha.cf, and reports the routes that cannot have one. */
  static List<String> monitorLines(List<ImportedGroup> groups, Remarks remarks) {
    List<PerNode<VirtualRoute>> routes =
        groups.stream().flatMap(group -> group.routes().stream()).toList();
    Map<String, Long> counts =
        routes.stream()
            .collect(Collectors.groupingBy(RouteResources::resourceText, Collectors.counting()));
    List<String> lines = new ArrayList<>();
    for (PerNode<VirtualRoute> route : routes) {
      String resource = resourceText(route);
      if (counts.get(resource) > 1) {
        remarks.reportDifferent(
            route.setting().place(),
            "%s is in several groups, so it is not monitored, and those"
                + " with the same preferred node move together; give each route"
                + " its own metric",
            resource);
      } else if (route.setting().restored() && lines.size() < MONITORS_MAX) {
        lines.add("monitor " + resource + " timeout=10s");
      } else if (route.setting().restored()) {
        remarks.reportDifferent(
            route.setting().place(),
            "%s is not restored if another program deletes it; add a"
                + " monitor line to ha.cf if that is needed",
            resource);
      }
    }
    return lines;
  }
}
