package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.AdminSetting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The {@link AdminStatus} of a status document. */
public record AdminView(
    List<Setting> settings,
    List<String> unconfirmed,
    List<String> ignoring,
    List<String> unmanaged,
    List<String> disabled,
    boolean probing,
    List<Transition> transitions,
    boolean transitionsComplete) {
  /** No settings; also used for an observer and for a daemon of an earlier release. */
  public static final AdminView NONE = of(AdminStatus.NONE);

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

  public static AdminView of(AdminStatus status) {
    return new AdminView(
        status.settings().stream().map(AdminView::of).toList(),
        toStrings(status.unconfirmed()),
        toStrings(status.ignoring()),
        toStrings(status.unmanaged()),
        toStrings(status.disabled()),
        status.probing(),
        status.transitions().stream().map(AdminView::of).toList(),
        status.transitionsComplete());
  }

  private static Setting of(AdminStatus.Setting setting) {
    return new Setting(
        OpenEnum.of(SettingKind.of(setting.kind())),
        Optional.of(setting.target()).filter(it -> !it.equals(AdminSetting.CLUSTER)),
        setting.user(),
        setting.node().text(),
        setting.setAt(),
        setting.left().map(Duration::toMillis));
  }

  private static Transition of(AdminStatus.Transition transition) {
    return new Transition(
        transition.group().text(),
        transition.node().text(),
        OpenEnum.of(GroupStatus.of(transition.state())));
  }

  private static List<String> toStrings(List<?> values) {
    return values.stream().map(Object::toString).toList();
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
