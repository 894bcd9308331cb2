package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.HostInspection;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects what is in the way on the hosts that a command is about to start, with the remedies. */
final class StartCheck {
  /** The findings that --force does not override. */
  final List<String> errors = new ArrayList<>();

  final List<String> risks = new ArrayList<>();

  /** Kept apart, because a command may be about to copy the script. */
  final List<String> missing = new ArrayList<>();

  /** For each resource that a node cannot monitor, the reason. */
  final Map<String, String> unmonitorable = new TreeMap<>();

  void checkDaemon(ClusterNode node) {
    node.inspection.startObstacles().forEach(it -> errors.add(node.name + ": " + it));
  }

  /**
   * Finds the services that run or start at boot on a node that is to join a cluster. They are only
   * risks, because an existing cluster may have scripts whose status is always "running".
   */
  static List<String> risksOfJoining(ClusterNode node) {
    StartCheck check = new StartCheck();
    List<String> witnesses =
        HaCfText.of(futureText(node, ConfigFiles.HA_CF)).namesOf(Directive.WITNESS);
    if (node.daemon.isEmpty() && !witnesses.contains(node.name)) {
      check.checkServices(node, resourcesOf(node));
    }
    return Stream.concat(check.errors.stream(), check.risks.stream()).toList();
  }

  /** The resources of the lines that the node may own: a list of nodes excludes all others. */
  private static List<String> resourcesOf(ClusterNode node) {
    return futureText(node, ConfigFiles.HARESOURCES)
        .replaceAll("#.*", "")
        .replaceAll("\\\\\\R", " ")
        .lines()
        .map(ConfigText::splitWords)
        .filter(words -> !words.isEmpty())
        .filter(words -> {
          List<String> owners = ConfigText.splitValues(ConfigText.lowerCase(words.getFirst()));
          return owners.size() == 1 || owners.contains(node.name);
        })
        .flatMap(words -> words.stream().skip(1))
        .distinct()
        .toList();
  }

  private static String futureText(ClusterNode node, String file) {
    return node.wanted.getOrDefault(file, node.present.get(file)).text();
  }

  void checkServices(ClusterNode node, List<String> resources) {
    checkServices(node, mayOwnGroup(node), resources);
  }

  void checkServices(ClusterNode node, boolean mayOwn, List<String> resources) {
    checkServices(node.name, node.inspection, mayOwn, resources);
  }

  /** Checks the services and disks among these resources, on a node that may run them. */
  void checkServices(
      String node, HostInspection inspection, boolean mayOwn, List<String> resources) {
    for (String resource : resources) {
      if (isServiceOrStorage(resource)) {
        evaluate(node, resource, inspection.service(resource), mayOwn);
      }
    }
  }

  static boolean isServiceOrStorage(String resource) {
    return switch (ResourceIdentity.of(Resource.parse(resource)).kind()) {
      case SERVICE, STORAGE -> true;
      case ADDRESS, STATELESS -> false;
    };
  }

  private void evaluate(
      String node, String resource, HostInspection.Service service, boolean mayOwn) {
    String subject = node + ": " + ConfigText.printable(resource);
    String remedy = ", but only the cluster may start it; " + service.remedy();
    service.unmonitorable().ifPresent(it -> unmonitorable.put(resource, it));
    if (!service.installed()) {
      missing.add(subject + " is missing; correct the name, or install, stop and disable it there");
    } else if (service.running() && !mayOwn) {
      errors.add(
          subject
              + (service.startsAtBoot() ? " is running and starts at boot" : " is running")
              + remedy);
    } else if (service.startsAtBoot()) {
      risks.add(subject + " starts at boot" + remedy);
    }
  }

  /** When a command is repeated, the daemon that it has started may run the service. */
  private static boolean mayOwnGroup(ClusterNode node) {
    return node.daemon.stream()
        .map(DaemonView::groups)
        .flatMap(List::stream)
        .anyMatch(it -> it.state() != GroupStatus.RUNNING || it.nodes().contains(node.name));
  }

  /**
   * Checks that no host has the virtual IP, unless a daemon may have added it.
   *
   * @param resource the address as in haresources; empty if no interface fits it
   */
  void checkAddress(List<ClusterNode> nodes, String vip, Optional<String> resource) {
    for (ClusterNode node : nodes) {
      node.network
          .addressOf(vip)
          .filter(_ -> node.daemon.isEmpty())
          .ifPresent(it -> errors.add(describeConfigured(node, it)));
    }
    if (resource.isPresent()
        && nodes.stream()
            .allMatch(it -> it.daemon.isEmpty() && it.network.addressOf(vip).isEmpty())) {
      ClusterNode node = nodes.getFirst();
      String risk =
          "%s: another host (MAC address %s) already uses %s; choose another --vip, or"
              + " remove the address from that host";
      node.inspection
          .ownerOf(resource.get())
          .ifPresent(mac -> risks.add(risk.formatted(node.name, mac, vip)));
    }
  }

  /** Deleting the first address of an interface would disconnect the host. */
  private static String describeConfigured(ClusterNode node, NodeNetwork.Address address) {
    boolean isFirst =
        node.network.onDevice(address.device(), address.isIpv6()).orElseThrow().equals(address);
    return "%s: it already has the address %s; %s"
        .formatted(
            node.name,
            address.ip(),
            isFirst
                ? "a virtual IP must be unused, so choose another --vip"
                : ("choose another --vip, or remove it from the host's network"
                        + " settings and run there:"
                        + " ip address del %s/%d dev %s")
                    .formatted(address.ip(), address.prefix(), address.device()));
  }

  /** Reports all findings at once. */
  void refuseIfAny(Coordinator coordinator, boolean force) {
    if (!errors.isEmpty()) {
      throw failure("nothing was changed; correct this, and run the same command again");
    }
    coordinator.refuseUnlessForced(risks, force);
  }

  /** The findings so far, followed by this text. */
  NodeException failure(String ending) {
    List<String> lines = new ArrayList<>(errors);
    lines.addAll(risks);
    lines.add(ending);
    return new NodeException(String.join("\n", lines));
  }
}
