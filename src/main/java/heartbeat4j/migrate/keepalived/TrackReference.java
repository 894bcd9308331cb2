package heartbeat4j.migrate.keepalived;

import heartbeat4j.diagnostics.SourcePosition;

import java.util.Optional;

/**
 * An instance's reference to a tracked script, process, file or interface.
 *
 * @param weight overrides the tracked item's weight, if present
 */
public record TrackReference(
        SourcePosition place,
        TrackedItem.Kind kind,
        String name,
        Optional<Integer> weight,
        boolean reverse) {}
