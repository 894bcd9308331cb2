package heartbeat4j.migrate.keepalived;

import heartbeat4j.diagnostics.SourcePosition;
import heartbeat4j.migrate.syntax.Statement;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The content of one host's keepalived.conf; filled during parsing. */
public final class KeepalivedConfig {
    public final String node;
    public final String file;
    public final GlobalDefs globals = new GlobalDefs();
    public final Map<String, TrackedItem> scripts = new LinkedHashMap<>();
    public final Map<String, TrackedItem> processes = new LinkedHashMap<>();
    public final Map<String, TrackedItem> files = new LinkedHashMap<>();

    /** Blocks that cannot be imported, keyed as {@code track_script NAME}. */
    public final Map<String, SourcePosition> unusable = new LinkedHashMap<>();

    public final List<VrrpInstance> instances = new ArrayList<>();
    public final List<VrrpInstance> syncGroups = new ArrayList<>();
    public final List<Statement> virtualServers = new ArrayList<>();
    public final Map<String, Statement> serverGroups = new LinkedHashMap<>();

    /** All top-level statements of the file. */
    public final List<Statement> statements;

    KeepalivedConfig(String node, String file, List<Statement> statements) {
        this.node = node;
        this.file = file;
        this.statements = List.copyOf(statements);
    }

    /** The file name without its directory, so that the output does not depend on the path. */
    public String fileName() {
        return file.substring(file.lastIndexOf('/') + 1);
    }

    /** The weights that change the priority of one of this host's instances. */
    public List<Integer> weightsOf(VrrpInstance instance) {
        Optional<VrrpInstance> sync =
                syncGroups.stream().filter(group -> hasMember(group, instance)).findFirst();
        if (instance.effectivePriority() == VrrpInstance.PRIORITY_OWNER
                || sync.filter(group -> !group.weighted).isPresent()) {
            return List.of();
        }
        return Stream.concat(sync.stream(), Stream.of(instance))
                .flatMap(it -> it.tracks.stream())
                .map(this::weightOf)
                .filter(weight -> weight != 0)
                .toList();
    }

    private static boolean hasMember(VrrpInstance syncGroup, VrrpInstance instance) {
        return syncGroup.members.stream().anyMatch(word -> word.text().equals(instance.name));
    }

    private int weightOf(TrackReference track) {
        return switch (track.kind()) {
            case SCRIPT -> weightOf(track, scripts);
            case PROCESS -> weightOf(track, processes);
            // A file with a positive weight is not imported.
            case FILE -> Math.min(0, weightOf(track, files));
            case INTERFACE -> track.reverse() ? 0 : track.weight().orElse(0);
        };
    }

    private static int weightOf(TrackReference track, Map<String, TrackedItem> defined) {
        return Optional.ofNullable(defined.get(track.name()))
                .filter(item -> !item.reverse() && !track.reverse())
                .map(item -> track.weight().orElse(item.weight()))
                .orElse(0);
    }

    /** The priority while all checks pass, when the positive weights are added. */
    public int healthyPriorityOf(VrrpInstance instance) {
        return instance.effectivePriority()
                + weightsOf(instance).stream().mapToInt(weight -> Math.max(0, weight)).sum();
    }
}
