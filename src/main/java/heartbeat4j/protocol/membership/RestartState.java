package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Role;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * What a daemon knows about absent peers, manual moves, failures and its roles when it exits for a
 * planned restart. It is valid only for the daemon that directly follows on the same host, without
 * a reboot.
 *
 * @param until the end of the announced restart, after which peers may have taken over
 * @param majorityDecided ownership required the votes of a majority
 * @param clusterFormed the startup wait was over, so {@code wait_for_all} does not apply again
 * @param manualMoves the groups that an operator has moved here, and when each may fail back
 * @param failures those that keep groups away from this node
 * @param roles the role last notified for each group
 */
public record RestartState(
    Moment until,
    boolean majorityDecided,
    boolean clusterFormed,
    List<AbsentPeer> peers,
    Map<GroupName, Moment> manualMoves,
    List<Failure> failures,
    Map<GroupName, Role> roles) {
  /** Why an absent peer is known to run nothing. */
  public enum Reason {
    /** It announced that it had stopped all resources. */
    SHUT_DOWN,
    /** A fence device, another node or an operator confirmed that it is off. */
    OFF,
    /** It is dead, reported holding nothing, and cannot have acquired anything since. */
    IDLE,
    /** It is dead and its vote timeout has passed, which suffices without a fence device. */
    TIMED_OUT
  }

  /**
   * One absent peer.
   *
   * @param generation the generation of its last heartbeat
   * @param beat the sequence number of that heartbeat
   * @param silentSince when that heartbeat arrived, or the wait for the first one began
   * @param upTo its newest generation to which the reason applies
   */
  public record AbsentPeer(
      NodeName name,
      Reason reason,
      Generation generation,
      long beat,
      Moment silentSince,
      Duration voteTimeout,
      Generation upTo) {}

  /**
   * A failed start of a group, or a monitored resource that has failed with no restart left.
   *
   * @param resource the index of that resource in the group; empty for a failed start
   */
  public record Failure(GroupName group, OptionalInt resource, Moment at) {}

  public RestartState {
    failures = List.copyOf(failures);
    peers = List.copyOf(peers);
    manualMoves = Collections.unmodifiableMap(new TreeMap<>(manualMoves));
    roles = Collections.unmodifiableMap(new TreeMap<>(roles));
  }
}
