package heartbeat4j.migrate;

import heartbeat4j.migrate.syntax.SourcePosition;

/**
 * A line for a new file.
 *
 * @param place where the old file says it
 */
record OutputLine(SourcePosition place, String text) {}
