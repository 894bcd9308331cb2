package heartbeat4j.tools.agent;

import java.util.Map;
import java.util.Optional;

/**
 * What a node knows about the earlier versions of its files.
 *
 * @param loaded the three files that its daemon has loaded last; empty if they are unknown
 * @param reloaded false if the daemon has started with these files
 */
public record FileHistory(
    Optional<AppliedFiles> applied, Map<String, NodeFile> loaded, boolean reloaded) {}
