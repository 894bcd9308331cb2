package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.tools.agent.FileStore;
import heartbeat4j.tools.agent.HostInspection;
import heartbeat4j.tools.agent.LocalNodeFiles;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.remote.NodeException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Creates a cluster, or only its files, for {@code ha init}. */
record ClusterCreation(Coordinator coordinator, InitialFiles files, boolean force) {
  void run() {
    CreationCheck.Result plan = new CreationCheck(coordinator, files, force).run();
    List<ClusterNode> nodes = plan.nodes();
    if (new Rollout(coordinator, nodes).isRunningEverywhere()) {
      coordinator.printNothingToDo("the cluster exists, and has these resources");
    } else {
      printPlan(plan.files(), nodes);
    }
    coordinator.confirm();
    // A node that gets a new key begins a new cluster.
    nodes.stream()
        .filter(it -> it.daemon.isEmpty() && it.changedFiles().contains(ConfigFiles.AUTHKEYS))
        .forEach(it -> new ClusterState(it).discard(coordinator));
    Rollout rollout = new Rollout(coordinator, nodes);
    rollout.run();
    for (ClusterNode node : nodes) {
      start(rollout, node);
    }
    new Convergence(coordinator, nodes).awaitAgreement();
    plan.guarantee()
        .filter(_ -> nodes.size() > 1)
        .ifPresent(it -> coordinator.print("\n" + it.describe(nodes.size())));
  }

  private void printPlan(InitialFiles planned, List<ClusterNode> nodes) {
    List<NodeNetwork> networks = nodes.stream().map(it -> it.network).toList();
    String haCf = nodes.getFirst().wanted.get(ConfigFiles.HA_CF).text();
    coordinator.print("");
    printSettings(planned, networks, HaCfText.of(haCf));
    coordinator.print(
        "\nThis writes ha.cf, haresources and authkeys on each node, starts heartbeat, and"
            + " enables it at boot.");
  }

  private void printSettings(InitialFiles planned, List<NodeNetwork> networks, HaCfText haCf) {
    coordinator.print("Group: " + ConfigText.printable(planned.group(networks)));
    for (String service : planned.services()) {
      String name = planned.monitorName(service);
      String outcome =
          haCf.select(it -> it.is(Directive.MONITOR) && it.text().contains(name)).isEmpty()
              ? "is not monitored, because "
                  + planned.whyUnmonitored(service).orElse("the existing ha.cf is kept")
              : "is monitored; if it fails, it is restarted, and then moved";
      coordinator.print("Health check: " + ConfigText.printable(name) + " " + outcome);
    }
    List<String> links = new ArrayList<>();
    for (NodeNetwork node : networks) {
      NodeNetwork.Address address = planned.heartbeatAddress(node, networks);
      links.add("%s at %s on %s".formatted(node.name(), address.ip(), address.device()));
    }
    coordinator.print("Heartbeat link: " + String.join(", ", links));
    coordinator.print(
        "Timing: a node is dead after %s s without a heartbeat"
            .formatted(haCf.namesOf(Directive.DEADTIME).getFirst()));
  }

  private void start(Rollout rollout, ClusterNode node) {
    try {
      rollout.start(node);
    } catch (NodeException e) {
      throw new NodeException(
          e.kind(),
          ("%s\nall nodes have the files, but heartbeat may not run on %s; see its log"
                  + " (journalctl -u heartbeat), correct the cause, and run the"
                  + " same command again")
              .formatted(e.getMessage(), node.name));
    }
    // A repeated command must not wait for the next attempt of a start that has failed.
    node.daemon.stream()
        .flatMap(it -> it.groups().stream())
        .filter(it -> it.state() != GroupStatus.RUNNING)
        .forEach(it -> node.ha("clear", it.name()));
  }

  /** Only writes the files. A node whose interface has another name gets an ha.cf.NODE. */
  void writeTo(Path directory, NodeNetwork local, HostInspection localInspection) {
    StartCheck check = new StartCheck();
    // Without a session, because only writing the files must not need sudo.
    if (files.nodes().contains(local.name())) {
      check.checkServices(local.name(), localInspection, false, files.resources());
    }
    List<NodeNetwork> networks =
        files.members().stream()
            .map(it -> it.equals(local.name()) ? local : queryOrGuess(it, local, check))
            .toList();
    InitialFiles planned = files.adaptedTo(check);
    Map<String, NodeFile> all =
        new TreeMap<>(
            planned.of(
                networks.contains(local) ? local : networks.getFirst(),
                networks,
                InitialFiles.newKeys()));
    for (NodeNetwork node : networks) {
      NodeFile own = planned.of(node, networks, "").get(ConfigFiles.HA_CF);
      if (!own.equals(all.get(ConfigFiles.HA_CF))) {
        all.put(ConfigFiles.HA_CF + "." + node.name(), own);
      }
    }
    coordinator.refuseUnlessForced(
        all.keySet().stream()
            .map(directory::resolve)
            .filter(it -> Files.exists(it, LinkOption.NOFOLLOW_LINKS))
            .filter(it -> !LocalNodeFiles.isSample(it))
            .map(it -> it + " would be replaced")
            .toList(),
        force);
    new FileStore(directory.toAbsolutePath()).replace(all);
    printSettings(planned, networks, HaCfText.of(all.get(ConfigFiles.HA_CF).text()));
    coordinator.print("Wrote " + String.join(", ", all.keySet()) + " to " + directory);
    Stream.of(check.errors, check.risks, check.missing)
        .flatMap(List::stream)
        .forEach(it -> coordinator.print("warning: " + it));
    if (files.hasStorage()) {
      coordinator.print(
          "warning: storage needs fencing; add a fence device to ha.cf before you"
              + " start heartbeat");
    }
  }

  private NodeNetwork queryOrGuess(String name, NodeNetwork local, StartCheck check) {
    try {
      ClusterNode node = coordinator.connect(name);
      if (files.nodes().contains(name)) {
        check.checkServices(node, files.resources());
      }
      return node.network;
    } catch (NodeException e) {
      List<InetAddress> resolved = NodeNetwork.resolve(name);
      if (resolved.isEmpty()) {
        throw e;
      }
      coordinator.print(e.getMessage());
      coordinator.print(
          name
              + ": assuming the address that its name resolves to, and this"
              + " host's interface");
      String device = files.vip().device().orElseGet(() -> files.serviceAddress(local).device());
      int prefix = files.vip().prefix().orElseGet(() -> files.serviceAddress(local).prefix());
      return new NodeNetwork(
          name,
          resolved.stream()
              .map(it -> new NodeNetwork.Address(device, it.getHostAddress(), prefix))
              .toList());
    }
  }
}
