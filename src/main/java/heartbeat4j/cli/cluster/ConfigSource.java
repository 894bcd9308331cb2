package heartbeat4j.cli.cluster;

import heartbeat4j.cli.agent.DaemonView;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** This node's files, from which those of the other nodes are derived. */
final class ConfigSource {
    private final Coordinator coordinator;
    private final ClusterNode source;
    private final List<String> names;
    private final String directory;

    ConfigSource(Coordinator coordinator, List<String> names) {
        this.coordinator = coordinator;
        this.names = names;
        source = coordinator.local();
        directory = source.files.directory();
        readOthers(source);
        names.forEach(it -> source.wanted.put(it, source.present.get(it)));
    }

    /** The three files and those that they name. */
    static ConfigSource all(Coordinator coordinator) {
        return new ConfigSource(
                coordinator,
                Stream.concat(
                                ClusterNode.THREE_FILES.stream(),
                                coordinator.local().files.namedFiles().stream())
                        .toList());
    }

    private void readOthers(ClusterNode node) {
        List<String> unread = names.stream().filter(it -> !node.present.containsKey(it)).toList();
        if (!unread.isEmpty()) {
            node.present.putAll(node.files.read(unread));
        }
    }

    /** Sets the wanted files of the members. */
    void offerTo(List<ClusterNode> members) {
        members.stream()
                .filter(it -> !it.equals(source))
                .forEach(it -> offerTo(it, HaCfText.of(it.presentText(ConfigFiles.HA_CF))));
        KeyFile.parse(source.presentText(ConfigFiles.AUTHKEYS))
                .ifPresent(keys -> members.forEach(it -> KeyFile.requireCompatible(keys, it)));
    }

    void offerTo(ClusterNode peer, HaCfText own) {
        readOthers(peer);
        peer.wanted.putAll(source.wanted);
        HaCfText file = HaCfText.of(source.wanted.get(ConfigFiles.HA_CF).text());
        // The lines of a sample file are not the peer's own.
        PeerHaCf derived =
                new PeerHaCf(
                        file,
                        source.network,
                        own.members().contains(peer.name) ? own : HaCfText.of(""),
                        peer.network);
        peer.edit(
                ConfigFiles.HA_CF,
                text -> derived.result().equals(file) ? text : derived.result().text());
        derived.keptDirectives()
                .forEach(
                        it ->
                                coordinator.print(
                                        ("%s: keeps its own %s lines; to change them, edit"
                                                        + " ha.cf there")
                                                .formatted(peer.name, it)));
        for (String name : peer.changedFiles()) {
            String path = Path.of(directory).resolve(name).toString();
            if (peer.present.get(name).exists()
                    && !file.select(
                                    it ->
                                            namesNodeSpecificScript(it, peer)
                                                    && it.text().contains(path))
                            .isEmpty()) {
                peer.wanted.remove(name);
                coordinator.print(
                        "%s: keeps its own %s, which may be specific to that node"
                                .formatted(peer.name, ConfigText.printable(name)));
            }
        }
    }

    /** A fence script often contains the address of the other node's device. */
    private boolean namesNodeSpecificScript(HaCfText.Line line, ClusterNode peer) {
        return line.is("fence_command", "fence_agent")
                || !(line.limitedTo().isEmpty()
                        || line.limitedTo().containsAll(List.of(source.name, peer.name)));
    }

    /**
     * Refuses a member list that differs from a daemon's in more than the names that may change.
     */
    static void requireSameMembers(
            List<ClusterNode> nodes, List<String> members, Set<String> changing) {
        for (ClusterNode node : nodes) {
            List<String> loaded = node.daemon.map(DaemonView::members).orElse(members);
            Optional<String> other =
                    Stream.concat(members.stream(), loaded.stream())
                            .filter(
                                    it ->
                                            members.contains(it) != loaded.contains(it)
                                                    && !changing.contains(it))
                            .findFirst();
            if (other.isPresent()) {
                throw node.failure(
                        ("its daemon has the members %s, but this ha.cf has %s; change one"
                                        + " member at a time, with ha node %s %s")
                                .formatted(
                                        String.join(" ", loaded),
                                        String.join(" ", members),
                                        members.contains(other.get()) ? "add" : "remove",
                                        other.get()));
            }
        }
    }
}
