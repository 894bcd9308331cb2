package heartbeat4j.tools.migrate;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.haresources.HaResourcesParser;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import java.util.List;

/** Refuses a host's settings that exceed a limit, before any file is generated from them. */
final class ImportLimits {
  private static final int INSTANCES_MAX = 5000;

  /** Each peer needs a heartbeat link, of which ha.cf allows 63, with the host's own. */
  private static final int PEERS_MAX = 62;

  private ImportLimits() {}

  static void check(KeepalivedConfig host, Problems problems) {
    if (host.instances.size() > INSTANCES_MAX) {
      problems
          .at(host.instances.get(INSTANCES_MAX).place)
          .error("more than %d instances; split the cluster", INSTANCES_MAX);
    }
    host.syncGroups.forEach(group -> checkResources(group, group.members, problems));
    for (VrrpInstance instance : host.instances) {
      if (instance.syncGroup.isEmpty()) {
        checkResources(instance, List.of(instance), problems);
      }
      if (instance.peers.size() > PEERS_MAX) {
        problems
            .at(instance.place)
            .error(
                "%s has more than %d unicast peers; use multicast",
                ConfigText.printable(instance.name), PEERS_MAX);
      }
    }
  }

  private static void checkResources(
      VrrpInstance group, List<VrrpInstance> members, Problems problems) {
    int count = members.stream().mapToInt(it -> it.addresses.size() + it.routes.size()).sum();
    if (count > HaResourcesParser.RESOURCES_MAX) {
      problems
          .at(group.place)
          .error(
              "%s has %d addresses, routes and rules, but a group can have at most"
                  + " %d resources; split it",
              ConfigText.printable(group.name), count, HaResourcesParser.RESOURCES_MAX);
    }
  }
}
