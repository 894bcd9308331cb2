package heartbeat4j.migrate;

import heartbeat4j.migrate.syntax.SourcePosition;

/**
 * A line of a generated file, with its origin.
 *
 * @param place where the old file says it
 */
record OutputLine(SourcePosition place, String text) {}
