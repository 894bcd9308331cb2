package heartbeat4j.migrate.keepalived;

import heartbeat4j.migrate.syntax.SourcePosition;

import java.util.Optional;

/**
 * An instance's reference to a tracked script, process, file or interface.
 *
 * @param weight in place of its own; absent: its own
 */
public record TrackReference(
        SourcePosition place,
        TrackedItem.Kind kind,
        String name,
        Optional<Integer> weight,
        boolean reverse) {}
