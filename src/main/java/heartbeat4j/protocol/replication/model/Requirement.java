package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NodeName;

/** The replica for which a primary waits before it acknowledges a commit. */
public sealed interface Requirement {
  Requirement NOBODY = new Nobody();
  Requirement BLOCKED = new Blocked();

  /** Commits are acknowledged at once. */
  record Nobody() implements Requirement {}

  /** Commits wait for a name that no replica has. */
  record Blocked() implements Requirement {}

  /** Commits wait until this node has flushed them. */
  record Replica(NodeName node) implements Requirement {}

  /** A value that the driver did not write; it is only ever observed. */
  record Foreign(String value) implements Requirement {}
}
