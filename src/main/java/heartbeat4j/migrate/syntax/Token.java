package heartbeat4j.migrate.syntax;

import heartbeat4j.diagnostics.SourcePosition;

/** A lexical token of keepalived.conf. */
sealed interface Token {
    SourcePosition place();

    /** A word of a statement. */
    record Text(Word word) implements Token {
        @Override
        public SourcePosition place() {
            return word.place();
        }
    }

    /** The beginning of a block. */
    record Open(SourcePosition place) implements Token {}

    /** The end of a block. */
    record Close(SourcePosition place) implements Token {}

    /** The end of a line, which ends a statement. */
    record End(SourcePosition place) implements Token {}
}
