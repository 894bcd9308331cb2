package heartbeat4j.protocol.resources.admin;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.AdminSetting.SettingKey;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupFinder;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Event.OperatorCommand.Administer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Validates an operator's command to switch a setting on or off, and applies it.
 *
 * @param sameFiles all live nodes have this haresources, so a group that it lacks is gone
 */
public record AdminCommands(Policy policy, boolean sameFiles, Administration admin) {

  /** The text is what the command has done, or why it is refused. */
  public record Answer(boolean accepted, String text) {
    public static Answer unchanged(String state) {
      return new Answer(/* accepted= */ true, CommandResult.NOTHING_TO_DO + state);
    }
  }

  /**
   * Applies the command unless it is refused.
   *
   * @param heartbeat3 the other node is, or was last, addressed in Heartbeat 3's protocol
   * @param opponent the silent peer of a fenced pair, which may be about to fence this node
   */
  public Answer run(
      Moment now, Administer command, boolean heartbeat3, Optional<NodeName> opponent) {
    Optional<SettingKey> key = resolveSettingKey(now, command);
    if (key.isEmpty()) {
      return new Answer(/* accepted= */ false, describeUnknownTarget(command));
    }
    Optional<String> refusal =
        opponent
            .filter(_ -> changesWhenFencingResumes(key.get(), command))
            .map(it -> describeFenceRace(it, command))
            .or(() ->
                command.on() ? switchOnRefusal(now, key.get(), heartbeat3) : Optional.empty());
    if (refusal.isPresent()) {
      return new Answer(/* accepted= */ false, refusal.get());
    }
    Optional<Group> line = settingScopes().targets().findGroup(key.get());
    AdminSetting setting =
        newSetting(key.get(), command)
            .withResources(admin.resourcesStillCovered(key.get()))
            .withMoreResources(
                line.map(it -> settingScopes().resourcesInScope(command.kind(), it))
                    .orElseGet(TreeSet::new));
    boolean reached = isReached(now, setting, line);
    // It is stored all the same while a member may have the opposite setting, which must lose.
    if (!reached || !admin.haveAllPeersSameSettings()) {
      if (command.on()) {
        admin.applyLocalSetting(now, setting);
      } else {
        endSetting(now, setting, line, command);
      }
    }
    return reached
        ? Answer.unchanged(admin.describeSetting(key.get(), command.on(), /* changed= */ false))
        : new Answer(
            /* accepted= */ true,
            admin.describeSetting(key.get(), command.on(), /* changed= */ true));
  }

  /** A time limit, whether present or requested, is always replaced. */
  private boolean isReached(Moment now, AdminSetting wanted, Optional<Group> line) {
    List<AdminSetting> active = activeSettings(now, wanted.key().kind());
    if (wanted.on()) {
      return wanted.left().isEmpty()
          && active.stream()
              .filter(it -> it.key().equals(wanted.key()) && it.left().isEmpty())
              .anyMatch(it -> it.resources().equals(wanted.resources()));
    }
    return active.stream()
        .noneMatch(it ->
            it.key().equals(wanted.key())
                || isOrphan(it)
                || (line.isPresent() && isEndedWithLine(it, line.get())));
  }

  /** Settings of groups that a reload has removed would otherwise be listed forever. */
  private boolean isOrphan(AdminSetting setting) {
    return sameFiles
        && setting.key().isForGroup()
        && settingScopes().targets().linesCoveredBy(setting).isEmpty();
  }

  /**
   * The fence delay begins when cluster maintenance ends. It separates the attempts of a pair only
   * if that happens on both nodes at once, and this command would not reach the peer.
   */
  private boolean changesWhenFencingResumes(SettingKey key, Administer command) {
    return key.equals(new SettingKey(Kind.MAINTENANCE, AdminSetting.CLUSTER))
        && (command.on() ? command.time().isPresent() : admin.settingStore().isOn(key));
  }

  private static String describeFenceRace(NodeName peer, Administer command) {
    return ("%1$s is silent but may be running; if maintenance %2$s at different times on the two"
            + " nodes, each may fence the other, and both lose power. Repair the link; or, if %1$s"
            + " is definitely off, run \"ha fence-confirm %1$s\"; or run \"ha fence --yes %1$s\""
            + " here, and nothing on %1$s. Then repeat this command")
        .formatted(peer, command.on() ? "expires" : "ends");
  }

  /** {@link Administration#applyLocalSetting} assigns the version. */
  private AdminSetting newSetting(SettingKey key, Administer command) {
    return new AdminSetting(
        key,
        command.on(),
        0,
        policy.self(),
        command.user(),
        command.setAt(),
        command.time(),
        List.of());
  }

  /**
   * Ends the setting. After a reload, settings of other lines may cover resources of this line too;
   * they are reduced to their remaining lines, or ended.
   */
  private void endSetting(Moment now, AdminSetting off, Optional<Group> line, Administer command) {
    List<AdminSetting> active = activeSettings(now, command.kind());
    List<AdminSetting> covering =
        active.stream().filter(it -> line.isPresent() && isEndedWithLine(it, line.get())).toList();
    // A remainder may replace one of these, so the line's own setting takes over the probes.
    List<String> covered = covering.stream().flatMap(it -> it.resources().stream()).toList();
    admin.applyLocalSetting(now, off.withMoreResources(covered));
    List<AdminSetting> remainders =
        covering.stream()
            .flatMap(it -> settingScopes().settingWithoutLine(it, line.orElseThrow()).stream())
            .toList();
    Set<SettingKey> replaced = new TreeSet<>(List.of(off.key()));
    for (AdminSetting remainder : remainders) {
      boolean replaces = covering.stream().anyMatch(it -> it.key().equals(remainder.key()));
      admin.applyLocalSetting(
          now,
          replaced.add(remainder.key()) && replaces
              ? remainder
              : mergeWithExisting(now, remainder));
    }
    for (AdminSetting other : active) {
      if ((isOrphan(other) || covering.contains(other)) && !replaced.contains(other.key())) {
        admin.applyLocalSetting(now, newSetting(other.key(), command));
      }
    }
  }

  /** Maintenance that was set for a line which shares a resource with this one continues. */
  private boolean isEndedWithLine(AdminSetting setting, Group line) {
    List<Group> unit = settingScopes().linesInScope(setting.key().kind(), line);
    Optional<Group> named = settingScopes().targets().findGroup(setting.key());
    return settingScopes().targets().linesCoveredBy(setting).stream().anyMatch(unit::contains)
        && named.filter(it -> unit.contains(it) && !it.equals(line)).isEmpty();
  }

  /**
   * If the remainder's line already has a setting, merges the two; the result expires at the later
   * of their two times.
   */
  private AdminSetting mergeWithExisting(Moment now, AdminSetting remainder) {
    Optional<Duration> left = remainder.left();
    for (AdminSetting other : activeSettings(now, remainder.key().kind())) {
      if (other.key().equals(remainder.key())) {
        left = left.flatMap(one -> other.left().map(it -> Durations.longer(one, it)));
      }
    }
    List<String> present =
        admin
            .settingStore()
            .findActive(remainder.key())
            .map(AdminSetting::resources)
            .orElse(List.of());
    return remainder.withTimeLeft(left).withMoreResources(present);
  }

  private SettingScopes settingScopes() {
    return admin.settingScopes();
  }

  private Optional<SettingKey> resolveSettingKey(Moment now, Administer command) {
    String name = command.target();
    if (command.kind() == Kind.STANDBY) {
      Optional<NodeName> node =
          name.isEmpty()
              ? Optional.of(policy.self())
              : policy.nodes().stream().filter(it -> it.text().equalsIgnoreCase(name)).findFirst();
      return node.map(it -> new SettingKey(Kind.STANDBY, it.text()))
          .or(() -> findOrphanedKey(now, command));
    }
    if (name.isEmpty()) {
      return Optional.of(new SettingKey(Kind.MAINTENANCE, AdminSetting.CLUSTER))
          .filter(it -> it.kind() == command.kind());
    }
    List<Group> found = GroupFinder.findMatches(policy.groups(), name);
    return found.size() == 1
        ? Optional.of(
            new SettingKey(
                command.kind(), settingScopes().targets().targetOf(found.getFirst().name())))
        : findOrphanedKey(now, command);
  }

  private Optional<SettingKey> findOrphanedKey(Moment now, Administer command) {
    return activeSettings(now, command.kind()).stream()
        .map(AdminSetting::key)
        .filter(it -> !command.on() && admin.targetName(it).equals(command.target()))
        .findFirst();
  }

  private List<AdminSetting> activeSettings(Moment now, Kind kind) {
    return admin.settingStore().activeSettings(now).stream()
        .filter(it -> it.key().kind() == kind)
        .toList();
  }

  private String describeUnknownTarget(Administer command) {
    if (command.kind() == Kind.STANDBY) {
      return "unknown node %s; ha.cf lists %s".formatted(command.target(), policy.nodes());
    }
    return command.target().isEmpty()
        ? "no group specified"
        : GroupFinder.noUniqueMatchMessage(policy.groups(), command.target());
  }

  private Optional<String> switchOnRefusal(Moment now, SettingKey key, boolean heartbeat3) {
    List<NodeName> unsupportedPeers = heartbeat3 ? policy.peers() : admin.unsupportedPeers();
    if (!unsupportedPeers.isEmpty()) {
      return Optional.of(
          "%s runs Heartbeat 3 or an earlier heartbeat4j, which would ignore this"
                  .formatted(unsupportedPeers.getFirst())
              + " command; upgrade that node first");
    }
    Optional<GroupName> group = settingScopes().targets().findGroup(key).map(Group::name);
    if (key.kind() == Kind.DISABLED && group.filter(admin.heldGroups()::contains).isPresent()) {
      return Optional.of("its stop would not release its disk; ha status names the holder to end");
    }
    boolean full = admin.settingStore().activeSettings(now).size() >= AdminSetting.ON_MAX;
    return full && !admin.settingStore().isOn(key)
        ? Optional.of(
            "the limit of %d active settings is reached; end one first"
                .formatted(AdminSetting.ON_MAX))
        : Optional.empty();
  }
}
