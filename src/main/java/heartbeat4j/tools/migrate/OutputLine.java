package heartbeat4j.migrate;

import heartbeat4j.diagnostics.SourcePosition;

/**
 * A line of a generated file, with its origin.
 *
 * @param place the position of the corresponding setting in the input
 */
record OutputLine(SourcePosition place, String text) {}
