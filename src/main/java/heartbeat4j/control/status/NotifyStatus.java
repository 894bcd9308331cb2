package heartbeat4j.control.status;

import java.util.OptionalLong;

/**
 * The last notify command that ran for a group.
 *
 * @param role MASTER, BACKUP, FAULT or STOP
 * @param outcome how it ended: the exit code, and what it said last; empty while it runs
 * @param endedMillis how long ago that was; absent while it runs
 */
public record NotifyStatus(
        String group,
        String role,
        String command,
        String outcome,
        boolean failed,
        OptionalLong endedMillis) {}
