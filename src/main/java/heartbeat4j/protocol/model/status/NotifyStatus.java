package heartbeat4j.protocol.model.status;

import java.util.OptionalLong;

/**
 * The last notify command that ran for a group.
 *
 * @param role MASTER, BACKUP, FAULT or STOP
 * @param outcome the exit code and the last output; empty while it runs
 * @param endedMillis how long ago it ended; absent while it runs
 */
public record NotifyStatus(
    String group,
    String role,
    String command,
    String outcome,
    boolean failed,
    OptionalLong endedMillis) {}
