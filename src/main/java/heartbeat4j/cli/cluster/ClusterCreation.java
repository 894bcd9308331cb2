package heartbeat4j.cli.cluster;

import heartbeat4j.cli.agent.FileStore;
import heartbeat4j.cli.agent.LocalNodeFiles;
import heartbeat4j.cli.agent.NodeFile;
import heartbeat4j.cli.agent.NodeFiles;
import heartbeat4j.cli.agent.NodeNetwork;
import heartbeat4j.cli.remote.NodeException;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Creates a cluster, or only its files, for {@code ha init}. */
record ClusterCreation(Coordinator coordinator, InitialFiles files, boolean force) {
    private static final String STORAGE =
            "storage needs fencing, or two nodes can write to it at once; write the files"
                    + " with --output /etc/ha.d, add a fence device to ha.cf, run ha apply, and"
                    + " start heartbeat";

    void run() {
        List<ClusterNode> nodes = coordinator.lockAll(files.members());
        List<NodeNetwork> networks = nodes.stream().map(it -> it.network).toList();
        String keys = keysOfEarlierRun(nodes, networks).orElseGet(InitialFiles::newKeys);
        List<String> risks = new ArrayList<>(files.hasStorage() ? List.of(STORAGE) : List.of());
        for (ClusterNode node : nodes) {
            files.of(node.network, networks, keys)
                    .forEach(
                            (name, file) ->
                                    node.wanted.put(
                                            name,
                                            file.text().equals(node.presentText(name))
                                                    ? node.present.get(name)
                                                    : file));
            checkUnused(node, risks);
        }
        coordinator.print(
                "Group: "
                        + ConfigText.printable(
                                nodes.getFirst()
                                        .wanted
                                        .get(ConfigFiles.HARESOURCES)
                                        .text()
                                        .lines()
                                        .toList()
                                        .getLast()));
        Rollout rollout = new Rollout(coordinator, nodes);
        NodeFiles.Validation verdict = rollout.validate(risks);
        risks.addAll(new FirewallCheck(coordinator, nodes).findRisks());
        coordinator.refuseUnlessForced(risks, force);
        coordinator.confirm();
        rollout.run();
        nodes.forEach(rollout::start);
        new Convergence(coordinator, nodes).awaitAgreement();
        verdict.guarantee()
                .filter(_ -> nodes.size() > 1)
                .ifPresent(it -> coordinator.print("\n" + it.describe(nodes.size())));
    }

    /**
     * An interrupted command may have started a node with its key. Another cluster's is not reused.
     */
    private Optional<String> keysOfEarlierRun(List<ClusterNode> nodes, List<NodeNetwork> networks) {
        return nodes.stream()
                .filter(
                        it ->
                                it.presentText(ConfigFiles.AUTHKEYS)
                                        .startsWith(InitialFiles.KEY_HEADER))
                .filter(
                        it ->
                                !it.files.configuredFiles().contains(ConfigFiles.HA_CF)
                                        || files.of(it.network, networks, "")
                                                .get(ConfigFiles.HA_CF)
                                                .text()
                                                .equals(it.presentText(ConfigFiles.HA_CF)))
                .map(it -> it.presentText(ConfigFiles.AUTHKEYS))
                .findFirst();
    }

    private void checkUnused(ClusterNode node, List<String> risks) {
        if (node.daemon.isPresent() && !node.changedFiles().isEmpty()) {
            throw node.failure(
                    "heartbeat already runs there with other files; change them with ha"
                            + " apply, or stop heartbeat on all nodes first");
        }
        String vip = files.vip().address().getHostAddress();
        if (node.daemon.isEmpty() && node.network.addressOf(vip).isPresent()) {
            throw node.failure(
                    "it already has the address " + vip + "; a virtual IP must be unused");
        }
        List<String> overwritten = node.overwrittenFiles();
        if (!overwritten.isEmpty()) {
            risks.add(
                    node.name
                            + ": its own "
                            + String.join(", ", overwritten)
                            + " would be replaced");
        }
    }

    /** Only writes the files. A node whose interface has another name gets an ha.cf.NODE. */
    void writeTo(Path directory, NodeNetwork local) {
        List<NodeNetwork> networks =
                files.members().stream()
                        .map(it -> it.equals(local.name()) ? local : queryOrGuess(it, local))
                        .toList();
        Map<String, NodeFile> all =
                new TreeMap<>(
                        files.of(
                                networks.contains(local) ? local : networks.getFirst(),
                                networks,
                                InitialFiles.newKeys()));
        for (NodeNetwork node : networks) {
            NodeFile own = files.of(node, networks, "").get(ConfigFiles.HA_CF);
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
        coordinator.print("Wrote " + String.join(", ", all.keySet()) + " to " + directory);
        if (files.hasStorage()) {
            coordinator.print(
                    "warning: storage needs fencing; add a fence device to ha.cf before you"
                            + " start heartbeat");
        }
    }

    private NodeNetwork queryOrGuess(String name, NodeNetwork local) {
        try {
            return coordinator.connect(name).network;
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
            String device =
                    files.vip().device().orElseGet(() -> files.serviceAddress(local).device());
            int prefix = files.vip().prefix().orElseGet(() -> files.serviceAddress(local).prefix());
            return new NodeNetwork(
                    name,
                    resolved.stream()
                            .map(it -> new NodeNetwork.Address(device, it.getHostAddress(), prefix))
                            .toList());
        }
    }
}
