package heartbeat4j.migrate.keepalived;

import heartbeat4j.migrate.syntax.SourcePosition;
import heartbeat4j.migrate.syntax.Statement;

import java.util.Optional;

/**
 * A script, process, file or interface that keepalived tracks and instances refer to by name.
 *
 * @param block what says it; an interface has none
 * @param target the command, program or file
 * @param settings of the directive that watches it here, each with a blank in front
 * @param weight points; 0 means that a node where it is bad owns nothing
 * @param weightPlace where that is said
 * @param reverse good and bad are exchanged
 */
public record TrackedItem(
        SourcePosition place,
        Optional<Statement> block,
        Kind kind,
        String name,
        String target,
        String settings,
        int weight,
        Optional<SourcePosition> weightPlace,
        boolean reverse) {
    /** By the words that refer to it. */
    public enum Kind {
        SCRIPT("track_script"),
        PROCESS("track_process"),
        FILE("track_file"),
        INTERFACE("track_interface");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        /** The same in both programs. */
        public String word() {
            return word;
        }
    }
}
