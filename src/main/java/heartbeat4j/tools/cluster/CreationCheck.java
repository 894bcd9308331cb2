package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Guarantee;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Prepares the files of a new cluster, and reports all obstacles on all nodes in one run. */
final class CreationCheck {
  private static final String STORAGE =
      "storage needs fencing, or a failover waits for an operator; write the files"
          + " with --output /etc/ha.d, add a fence device to ha.cf, run ha apply, and"
          + " start heartbeat";

  /** The locked nodes with their wanted files, and what those files provide. */
  record Result(List<ClusterNode> nodes, InitialFiles files, Optional<Guarantee> guarantee) {}

  private final Coordinator coordinator;
  private final InitialFiles requested;
  private final boolean force;
  private final StartCheck findings;

  CreationCheck(Coordinator coordinator, InitialFiles requested, boolean force) {
    this.coordinator = coordinator;
    this.requested = requested;
    this.force = force;
    this.findings = new StartCheck();
  }

  /** Changes nothing, and throws unless the cluster can be created. */
  Result run() {
    List<ClusterNode> nodes = lockReachableNodes();
    if (requested.hasStorage()) {
      findings.risks.add(STORAGE);
    }
    for (ClusterNode node : nodes) {
      findings.checkDaemon(node);
      if (requested.nodes().contains(node.name)) {
        findings.checkServices(node, requested.resources());
      }
    }
    findings.risks.addAll(findings.missing);
    InitialFiles files = requested.adaptedTo(findings);
    List<NodeNetwork> networks = nodes.stream().map(it -> it.network).toList();
    // Each node's ha.cf has the addresses of all members.
    boolean complete = haveInterfaces(nodes) && nodes.size() == files.members().size();
    findings.checkAddress(
        nodes,
        files.vip().address().getHostAddress(),
        complete ? Optional.of(files.addressResource(networks)) : Optional.empty());
    Optional<Guarantee> guarantee =
        complete ? prepareAndValidate(files, nodes, networks) : Optional.empty();
    findings.refuseIfAny(coordinator, force);
    return new Result(nodes, files, guarantee);
  }

  /** Locks by name, as {@link Coordinator#lockAll} does, but continues after a failure. */
  private List<ClusterNode> lockReachableNodes() {
    List<String> members = requested.members();
    coordinator.print("Connecting to " + String.join(", ", members));
    List<ClusterNode> nodes = new ArrayList<>();
    members.forEach(name -> attempt(() -> nodes.add(coordinator.connect(name))));
    for (ClusterNode node : nodes.stream().sorted(Comparator.comparing(it -> it.name)).toList()) {
      if (!attempt(() -> coordinator.lock(node))) {
        nodes.remove(node);
      }
    }
    return nodes;
  }

  private boolean haveInterfaces(List<ClusterNode> nodes) {
    boolean all = true;
    for (ClusterNode node : nodes) {
      if (requested.nodes().contains(node.name)) {
        all &= attempt(() -> requested.serviceAddress(node.network));
      }
    }
    return all;
  }

  private boolean attempt(Runnable step) {
    try {
      step.run();
      return true;
    } catch (NodeException e) {
      findings.errors.add(e.getMessage());
      return false;
    }
  }

  private Optional<Guarantee> prepareAndValidate(
      InitialFiles files, List<ClusterNode> nodes, List<NodeNetwork> networks) {
    try {
      String keys = keysOfEarlierRun(files, nodes, networks).orElseGet(InitialFiles::newKeys);
      nodes.forEach(it -> it.wanted.putAll(it.present));
      boolean exists = isRequestedCluster(files, nodes, networks);
      for (ClusterNode node : exists ? List.<ClusterNode>of() : nodes) {
        node.wanted.clear();
        prepare(node, files.of(node.network, networks, keys));
        checkUnused(node);
      }
      // Such a daemon would validate the files as a reload.
      List<ClusterNode> free = nodes.stream().filter(it -> !runsOtherCluster(it)).toList();
      if (free.isEmpty()) {
        return Optional.empty();
      }
      Optional<Guarantee> guarantee =
          new Rollout(coordinator, free).validate(findings.risks).guarantee();
      findings.risks.addAll(new FirewallCheck(coordinator, free).findRisks());
      return guarantee;
    } catch (NodeException e) {
      throw findings.failure(e.getMessage());
    }
  }

  /** Whether the nodes run the requested cluster, to which later commands may have added. */
  private boolean isRequestedCluster(
      InitialFiles files, List<ClusterNode> nodes, List<NodeNetwork> networks) {
    ClusterNode first = nodes.getFirst();
    HaCfText haCf = HaCfText.of(first.presentText(ConfigFiles.HA_CF));
    List<String> resources = new ArrayList<>(files.resources());
    resources.add(files.addressResource(networks));
    return nodes.stream().allMatch(it -> it.runsWith(files.members()))
        && Set.copyOf(haCf.namesOf(Directive.WITNESS)).equals(Set.copyOf(files.witnesses()))
        && new Rollout(coordinator, nodes).isInEffect()
        && first.replication.layout().lines().stream()
            .anyMatch(it -> it.resources().containsAll(resources));
  }

  /**
   * An interrupted command may have started a node with its key. Another cluster's is not reused.
   */
  private static Optional<String> keysOfEarlierRun(
      InitialFiles files, List<ClusterNode> nodes, List<NodeNetwork> networks) {
    return nodes.stream()
        .filter(it -> it.presentText(ConfigFiles.AUTHKEYS).startsWith(InitialFiles.KEY_HEADER))
        .filter(it ->
            !it.files.configuredFiles().contains(ConfigFiles.HA_CF)
                || hasSameSettings(it, files.of(it.network, networks, "")))
        .map(it -> it.presentText(ConfigFiles.AUTHKEYS))
        .findFirst();
  }

  /** A repeated command keeps an ha.cf that differs only in its title, label and monitors. */
  private void prepare(ClusterNode node, Map<String, NodeFile> files) {
    files.forEach((name, file) ->
        node.wanted.put(
            name, file.text().equals(node.presentText(name)) ? node.present.get(name) : file));
    if (hasSameSettings(node, files)
        && !node.changedFiles().contains(ConfigFiles.HARESOURCES)
        && (node.daemon.isPresent() || !force)) {
      node.wanted.put(ConfigFiles.HA_CF, node.present.get(ConfigFiles.HA_CF));
    }
  }

  private static boolean hasSameSettings(ClusterNode node, Map<String, NodeFile> files) {
    return settingsOf(node.presentText(ConfigFiles.HA_CF))
        .equals(settingsOf(files.get(ConfigFiles.HA_CF).text()));
  }

  private static List<List<String>> settingsOf(String haCf) {
    return HaCfText.of(haCf)
        .without(it -> it.is(Directive.CLUSTER, Directive.GROUP_NAME, Directive.MONITOR))
        .select(it -> !it.word(0).isEmpty())
        .stream()
        .map(HaCfText.Line::words)
        .toList();
  }

  private static boolean runsOtherCluster(ClusterNode node) {
    return node.daemon.isPresent() && !node.changedFiles().isEmpty();
  }

  private void checkUnused(ClusterNode node) {
    if (runsOtherCluster(node)) {
      findings.errors.add(
          node.name
              + ": heartbeat already runs there with other files; change them with"
              + " ha apply, or to give up that cluster and stop its resources, run"
              + " there: heartbeat -k");
    }
    List<String> overwritten = node.overwrittenFiles();
    if (!overwritten.isEmpty()) {
      findings.risks.add(
          ("%s: its own %s would be replaced; if that is right, run there: cd %s && mkdir"
                  + " -p old && mv -b %s old")
              .formatted(
                  node.name,
                  String.join(", ", overwritten),
                  node.files.directory(),
                  String.join(" ", node.files.configuredFiles())));
    }
  }
}
