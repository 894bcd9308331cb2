package heartbeat4j.migrate.keepalived;

import heartbeat4j.diagnostics.SourcePosition;
import heartbeat4j.migrate.syntax.Statement;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
}
