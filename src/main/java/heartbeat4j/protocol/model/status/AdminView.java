package heartbeat4j.protocol.model.status;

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
public record AdminView(
    List<Setting> settings,
    List<String> unconfirmed,
    List<String> ignoring,
    List<String> unmanaged,
    List<String> disabled,
    boolean probing,
    List<Transition> transitions,
    boolean transitionsComplete) {
  /** No settings, as for an observer. */
  public static final AdminView NONE =
      new AdminView(List.of(), List.of(), List.of(), List.of(), List.of(), false, List.of(), true);

  /**
   * A setting that is on.
   *
   * @param target a group or node; absent for the whole cluster
   * @param node where the command was given
   * @param setAt Unix seconds
   */
  public record Setting(
      OpenEnum<SettingKind> kind,
      Optional<String> target,
      String user,
      String node,
      long setAt,
      Optional<Long> leftMillis) {}

  /** A group is not in its wanted state on that node. */
  public record Transition(String group, String node, OpenEnum<GroupStatus> state) {}

  public AdminView {
    settings = List.copyOf(settings);
    unconfirmed = List.copyOf(unconfirmed);
    ignoring = List.copyOf(ignoring);
    unmanaged = List.copyOf(unmanaged);
    disabled = List.copyOf(disabled);
    transitions = List.copyOf(transitions);
  }

  /** The setting by which an operator has put that node in standby. */
  public Optional<Setting> standbySetting(String node) {
    return settings.stream()
        .filter(it -> it.kind().is(SettingKind.STANDBY))
        .filter(it -> it.target().equals(Optional.of(node)))
        .findFirst();
  }

  /** The state of that group on that node, unless it is the wanted one. */
  public Optional<OpenEnum<GroupStatus>> transitionState(String group, String node) {
    return transitions.stream()
        .filter(it -> it.group().equals(group) && it.node().equals(node))
        .map(Transition::state)
        .findFirst();
  }
}
