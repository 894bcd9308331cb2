package heartbeat4j.cli.cluster;

import heartbeat4j.cli.agent.NodeFile;
import heartbeat4j.config.ConfigFiles;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Gives all nodes this node's configuration, for {@code ha apply}.
 *
 * @param propagate whether to copy only ha.cf and authkeys
 */
record ConfigDistribution(
        Coordinator coordinator, boolean dryRun, boolean force, boolean propagate) {
    void run() {
        List<String> members = coordinator.members();
        List<ClusterNode> nodes = coordinator.lockAll(members);
        ConfigSource.requireSameMembers(nodes, members, Set.of());
        ConfigSource source =
                propagate
                        ? new ConfigSource(
                                coordinator, List.of(ConfigFiles.HA_CF, ConfigFiles.AUTHKEYS))
                        : ConfigSource.all(coordinator);
        source.offerTo(nodes);
        Rollout rollout = new Rollout(coordinator, nodes);
        rollout.printDifferences();
        if (nodes.stream().allMatch(it -> it.changedFiles().isEmpty())) {
            coordinator.print("No file needs to be copied");
        }
        validate(rollout, nodes);
        ClusterNode local = coordinator.local();
        if (local.daemon.isPresent()) {
            printPlan(local);
        }
        nodes.stream()
                .filter(it -> it.daemon.isEmpty())
                .forEach(
                        it ->
                                coordinator.print(
                                        it.name
                                                + ": heartbeat is not running, and will not"
                                                + " be started"));
        if (dryRun) {
            coordinator.print("Dry run: nothing was changed");
            return;
        }
        coordinator.confirm();
        rollout.run();
        List<ClusterNode> running = nodes.stream().filter(it -> it.daemon.isPresent()).toList();
        if (!running.isEmpty()) {
            new Convergence(coordinator, running).awaitAgreement();
        }
    }

    private void validate(Rollout rollout, List<ClusterNode> nodes) {
        List<String> risks = new ArrayList<>();
        List<ClusterNode> unconfigured = new ArrayList<>();
        String resources = coordinator.local().presentText(ConfigFiles.HARESOURCES);
        for (ClusterNode node : propagate ? nodes : List.<ClusterNode>of()) {
            if (!node.present.get(ConfigFiles.HARESOURCES).exists() && node.daemon.isEmpty()) {
                unconfigured.add(node);
            } else if (node.daemon.isPresent()
                    && !node.presentText(ConfigFiles.HARESOURCES).equals(resources)) {
                risks.add(
                        node.name
                                + ": haresources differs, and the reload would activate that;"
                                + " ha apply copies it too");
            }
        }
        // ha_propagate also serves new nodes, which get their haresources later.
        unconfigured.forEach(
                it -> it.wanted.put(ConfigFiles.HARESOURCES, NodeFile.of(resources, "rw-r--r--")));
        rollout.validate(propagate ? new ArrayList<>() : risks);
        unconfigured.forEach(it -> it.wanted.remove(ConfigFiles.HARESOURCES));
        risks.addAll(new ChangeReview(coordinator, nodes).run());
        coordinator.refuseUnlessForced(risks, force);
    }

    /** Without the warnings, which the validation has printed. */
    private void printPlan(ClusterNode local) {
        String plan = local.ha("plan", "--config", local.files.directory()).text();
        coordinator.print("");
        plan.lines().dropWhile(it -> it.contains(": warning: ")).forEach(coordinator::print);
        coordinator.print("");
    }
}
