package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The administrative settings in force and the progress of the groups, for operators.
 *
 * @param unconfirmed live peers that have not reported the same settings yet
 * @param ignoring live peers whose version does not support them
 * @param unmanaged groups in maintenance, including those that are being probed after it
 * @param probing maintenance has ended for some of them, and a node has yet to report its probes
 * @param transitionsComplete no node's report has omitted a group that is in transition or has
 *     failed
 */
public record AdminStatus(
    List<Setting> settings,
    List<NodeName> unconfirmed,
    List<NodeName> ignoring,
    List<GroupName> unmanaged,
    List<GroupName> disabled,
    boolean probing,
    List<Transition> transitions,
    boolean transitionsComplete) {
  public static final AdminStatus NONE =
      new AdminStatus(
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          /* probing= */ false,
          List.of(),
          /* transitionsComplete= */ true);

  /**
   * A setting that is on.
   *
   * @param target a node or group as this node names it, or {@link AdminSetting#CLUSTER}
   * @param setAt Unix seconds
   */
  public record Setting(
      AdminSetting.Kind kind,
      String target,
      String user,
      NodeName node,
      long setAt,
      Optional<Duration> left) {}

  /** A group is not in its wanted state on that node. */
  public record Transition(GroupName group, NodeName node, Status.GroupState state) {}

  public AdminStatus {
    settings = List.copyOf(settings);
    unconfirmed = List.copyOf(unconfirmed);
    ignoring = List.copyOf(ignoring);
    unmanaged = List.copyOf(unmanaged);
    disabled = List.copyOf(disabled);
    transitions = List.copyOf(transitions);
  }
}
