package heartbeat4j.protocol.model;

import java.util.OptionalLong;

/**
 * A replica or subscriber of a replicated database that is no data node.
 *
 * @param slot empty if it uses none
 * @param client its application name and address; empty unless it streams
 * @param behindBytes the log that it has not confirmed; absent if its slot keeps no log
 */
public record OutsideReader(
    String slot, String client, boolean logical, boolean connected, OptionalLong behindBytes) {}
