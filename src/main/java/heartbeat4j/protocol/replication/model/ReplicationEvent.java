package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NodeName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** An input of the replication rules for one database. */
public sealed interface ReplicationEvent {
  /** Also the first event. */
  record TimePassed() implements ReplicationEvent {}

  /** The database has once been removed from this member's haresources; precedes any request. */
  record RecordRetired() implements ReplicationEvent {}

  record SettingsChanged(ReplicationSettings settings) implements ReplicationEvent {}

  /** The members that the core's membership has declared dead; at first there are none. */
  record DeadMembersChanged(List<NodeName> members) implements ReplicationEvent {
    public DeadMembersChanged {
      members = List.copyOf(members);
    }
  }

  /**
   * The members on which the group should not run; at first there are none.
   *
   * @param standby those that an operator has put in standby
   * @param unhealthy those on which a health check or a monitor of the group has failed
   * @param givingUp this node does not want the group, and stops whatever runs of it
   * @param barred a required check in ha.cf keeps the group off this node
   */
  record AvoidedMembersChanged(
      Set<NodeName> standby, List<NodeName> unhealthy, boolean givingUp, boolean barred)
      implements ReplicationEvent {
    public static final AvoidedMembersChanged NONE =
        new AvoidedMembersChanged(
            new TreeSet<>(), List.of(), /* givingUp= */ false, /* barred= */ false);
  }

  /**
   * The node that should be the synchronous replica for the sake of the group's other databases.
   */
  record CommonReplicaChanged(Optional<NodeName> node) implements ReplicationEvent {}

  record MessageArrived(NodeName sender, ReplicationMessage message) implements ReplicationEvent {}

  /** Ends a {@link ReplicationAction.Store}; {@code durable} is false if the write has failed. */
  record StoreFinished(boolean durable) implements ReplicationEvent {}

  /** Ends a {@link ReplicationAction.Inspect}. */
  record Inspected(DatabaseState state) implements ReplicationEvent {}

  /** Ends a {@link ReplicationAction.Inspect} whose own means have failed. */
  record InspectionFailed(String reason) implements ReplicationEvent {}

  /** Ends a {@link ReplicationAction.Recheck}; the next inspection has the results. */
  record Rechecked(long id) implements ReplicationEvent {}

  /** Ends a {@link ReplicationAction.Run}. */
  record OperationFinished(long id, DriverOperation.Outcome outcome) implements ReplicationEvent {}

  /** The caller chooses the identifier, and enforces any time limit with {@link Cancelled}. */
  record Requested(long id, ReplicationRequest request) implements ReplicationEvent {}

  /** The request gets no reply any more. An operation that it has begun runs to its end. */
  record Cancelled(long id) implements ReplicationEvent {}
}
