package heartbeat4j.migrate.keepalived;

import heartbeat4j.migrate.syntax.SourcePosition;

import java.util.Optional;

/**
 * That an instance depends on something watched.
 *
 * @param weight in place of its own; absent: its own
 */
public record TrackReference(
        SourcePosition place,
        TrackedItem.Kind kind,
        String name,
        Optional<Integer> weight,
        boolean reverse) {}
