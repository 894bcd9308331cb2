package heartbeat4j.tools.migrate;

import heartbeat4j.config.diagnostics.SourcePosition;

/**
 * A line of a generated file, with its origin.
 *
 * @param place the position of the corresponding setting in the input
 */
record OutputLine(SourcePosition place, String text) {}
