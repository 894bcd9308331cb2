package heartbeat4j.protocol.resources.admin;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.AdminSetting.SettingKey;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.SettingHistory;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.resources.admin.Maintenance.PeerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Replicates the administrative settings through heartbeats, and derives the {@link Restrictions}.
 * They only ever withhold an action or stop a group, so no safety guarantee depends on the nodes
 * agreeing on them.
 */
public final class Administration {
  /**
   * What the ownership rules know of a peer.
   *
   * @param absent its probes are not waited for unless they are required
   * @param probeRequired its probes are waited for, whichever links have failed
   * @param runsOnlyOwnedGroups it owns every group that it reports as running
   */
  public record PeerFacts(boolean absent, boolean probeRequired, boolean runsOnlyOwnedGroups) {}

  /** The inputs of the restrictions and of the report. */
  private record Inputs(
      long revision,
      List<String> unprobedOwned,
      List<String> unprobedOthers,
      SortedSet<String> unprobedAnywhere) {}

  private final CurrentPolicy policy;
  private final ResourceTable resources;
  private final List<Peer> peers;
  private final Outbox outbox;
  private final SettingStore store = new SettingStore();
  private final Maintenance maintenance;
  private SettingScopes scopes;

  /** The resources of haresources when it was last compared with the disabled groups. */
  private Set<String> knownResources = new TreeSet<>();

  /** The peers' settings whose end the last heartbeat has reported. */
  private List<AdminSetting> corrected = List.of();

  /** The candidates for {@link AdminReport#probedPeers}; empty unless a peer has yet to probe. */
  private List<Peer> peersWithOnlyOwnedGroups = List.of();

  private Inputs inputs = new Inputs(store.revision(), List.of(), List.of(), new TreeSet<>());
  private Restrictions restrictions = Restrictions.NONE;
  private SortedSet<NodeName> awaitedNodes = new TreeSet<>();
  private Moment stepAt = Moment.NEVER;
  private Set<GroupName> heldGroups = new TreeSet<>();
  private boolean reloaded;
  private boolean unsent;

  public Administration(
      CurrentPolicy policy, List<Peer> peers, ResourceTable resources, Outbox outbox) {
    this.policy = policy;
    this.peers = peers;
    this.resources = resources;
    this.outbox = outbox;
    this.scopes = new SettingScopes(new GroupTargets(policy.get().groups()), store);
    this.maintenance = new Maintenance(scopes, resources);
  }

  /** Restores the last {@link Action.StoreAdminState}; called before the first step. */
  public void restore(Moment now, AdminState stored) {
    stored.unprobed().forEach(maintenance::switchOff);
    stored.settings().forEach(it -> store.merge(now, it));
    store.mergeHistory(stored.history());
    if (stored.history().equals(SettingHistory.NONE) && !stored.settings().isEmpty()) {
      // Release 4.1.0 does not record whose commands its settings have overridden.
      long newest = store.history().highestVersion();
      policy
          .get()
          .nodes()
          .forEach(it -> store.mergeHistory(SettingHistory.NONE.withSeenVersion(it, newest)));
    }
    knownResources = new TreeSet<>(stored.known());
    store.activeSettings(now).stream()
        .filter(it -> it.key().kind() == Kind.MAINTENANCE)
        .forEach(it -> maintenance.switchOn(targetId(it)));
  }

  public void onPolicyChanged(Moment now) {
    scopes = new SettingScopes(new GroupTargets(policy.get().groups()), store);
    maintenance.setScopes(scopes);
    reloaded = true;
    addNewResourcesToSettings(now);
  }

  /** Extends the settings by the resources that this node's haresources adds to them. */
  private void addNewResourcesToSettings(Moment now) {
    List<AdminSetting> active = store.activeSettings(now);
    boolean disabled = active.stream().anyMatch(it -> it.key().kind() == Kind.DISABLED);
    Set<String> current = disabled ? scopes.targets().allResourceChecksums() : new TreeSet<>();
    for (AdminSetting setting : active) {
      Set<String> joining =
          scopes.resourcesToAdd(setting, knownResources.isEmpty() ? current : knownResources);
      mergeSetting(now, setting.withMoreResources(joining));
    }
    knownResources = current;
  }

  /** Applies a command given on this node, and gives it the next version. */
  void applyLocalSetting(Moment now, AdminSetting command) {
    mergeSetting(
        now, command.withVersionAndIssuer(store.nextVersion(command.setAt()), policy.get().self()));
  }

  /** The resources of the setting with that key, while it is on or its probes are missing. */
  List<String> resourcesStillCovered(SettingKey key) {
    return store
        .find(key)
        .filter(it -> it.on() || inputs.unprobedAnywhere().contains(targetId(it)))
        .map(AdminSetting::resources)
        .orElse(List.of());
  }

  /** Merges the settings from a peer's newest heartbeat. */
  public void mergePeerSettings(Moment now, AdminReport report) {
    if (!report.settings().isEmpty()) {
      store.withOutdatedSwitchedOff(report.settings()).forEach(it -> mergeSetting(now, it));
      store.mergeHistory(report.history());
      unsent |= !corrected.containsAll(outdatedPeerSettings());
    }
  }

  /** The settings that live peers have on, although they have ended. */
  private List<AdminSetting> outdatedPeerSettings() {
    return peers.stream()
        .filter(Peer::isAlive)
        .flatMap(peer -> peer.adminReport().stream())
        .flatMap(report -> report.settings().stream())
        .filter(store::isOutdated)
        .map(it -> it.withTimeLeft(Optional.empty()))
        .distinct()
        .toList();
  }

  private void mergeSetting(Moment now, AdminSetting setting) {
    SettingKey key = setting.key();
    Optional<AdminSetting> before = store.findActive(key);
    boolean timed = store.hasExpiry(key);
    if (!store.merge(now, setting)) {
      return;
    }
    Optional<AdminSetting> after = store.findActive(key);
    if (key.kind() == Kind.MAINTENANCE) {
      if (after.isPresent()) {
        maintenance.switchOn(targetId(setting));
      } else {
        maintenance.switchOff(targetId(setting));
      }
    }
    if (!before.map(AdminSetting::formatRow).equals(after.map(AdminSetting::formatRow))) {
      boolean expired =
          before.map(it -> it.asExpired().formatRow()).equals(Optional.of(setting.formatRow()));
      outbox.logDecision(
          INFO,
          describeSetting(key, setting.on(), /* changed= */ true),
          expired ? endReason(timed) : describeOrigin(setting));
    }
  }

  /** A peer corrects an outdated setting by sending its expired form. */
  private static String endReason(boolean timed) {
    return timed ? "the setting has expired" : "it was ended while this node was away";
  }

  private static String describeOrigin(AdminSetting setting) {
    String time =
        setting
            .left()
            .map(it -> Duration.ofSeconds(Math.round(it.toMillis() / 1000.0)))
            .map(it -> " for " + Formats.minutesOrSeconds(it))
            .orElse("");
    return "requested by %s on %s%s".formatted(setting.user(), setting.node(), time);
  }

  /** As in "Node bob is in standby". */
  String describeSetting(SettingKey key, boolean on, boolean changed) {
    String noMaintenance = changed ? " leaves maintenance" : " has no maintenance to end";
    String subject =
        key.kind() == Kind.STANDBY
            ? "Node " + key.target()
            : key.isForGroup() ? "Group " + targetName(key) : "The cluster";
    return subject
        + switch (key.kind()) {
          case MAINTENANCE -> on ? " is in maintenance" : noMaintenance;
          case STANDBY -> on ? " is in standby" : " is online";
          case DISABLED -> on ? " is disabled" : " is enabled";
        };
  }

  /** The target as operators know it. */
  String targetName(SettingKey key) {
    return scopes
        .targets()
        .findGroup(key)
        .map(it -> it.name().text())
        .orElse(GroupTargets.displayName(key.target()));
  }

  SettingScopes settingScopes() {
    return scopes;
  }

  private static String targetId(AdminSetting setting) {
    return GroupTargets.targetId(setting.key().target());
  }

  /** All stored settings, including those that are off. */
  public List<AdminSetting> settings(Moment now) {
    return store.allSettings(now);
  }

  SettingStore settingStore() {
    return store;
  }

  /**
   * Returns the current restrictions; called before the groups are evaluated.
   *
   * @param leaving this node stops everything; its next generation probes
   */
  public Restrictions evaluate(Moment now, Function<Peer, PeerFacts> facts, boolean leaving) {
    if (now.hasReached(store.wakeAt())) {
      store.expiredSettings(now).forEach(it -> mergeSetting(now, it));
    }
    if (!canSkipEvaluation()) {
      if (inputs.revision() != store.revision()) {
        addNewResourcesToSettings(now);
        maintenance.probeAllIfSettingDropped();
      }
      List<PeerReport> reports = peerReports(now, facts);
      if (leaving) {
        maintenance.restartProbes();
      } else {
        maintenance.advanceProbeStages(reports);
      }
      stepAt = maintenance.canAdvanceProbeStage(reports) ? now : Moment.NEVER;
      peersWithOnlyOwnedGroups =
          peers.stream().anyMatch(it -> reportsUnprobedTargets(it) && !facts.apply(it).absent())
              ? peers.stream().filter(it -> facts.apply(it).runsOnlyOwnedGroups()).toList()
              : List.of();
      awaitedNodes = maintenance.nodesYetToProbe(policy.get().self(), reports);
      updateRestrictionsAndPersist(now, maintenance.unprobedTargets(reports));
    }
    return restrictions;
  }

  /** The groups whose stop would fail here, because something else holds their disk. */
  public Set<GroupName> heldGroups() {
    return heldGroups;
  }

  public void setHeldGroups(Set<GroupName> groups) {
    heldGroups = groups;
  }

  /** The result of the last {@link #evaluate}. */
  public Restrictions currentRestrictions() {
    return restrictions;
  }

  /**
   * Whether the settings, as far as a peer has confirmed them, leave the resource to the daemon.
   */
  public boolean isEnabledAndManaged(GroupName group, Resource resource) {
    Resource firstDisabled = restrictions.firstDisabled().get(group);
    return peers.stream()
            .flatMap(it -> it.adminReport().stream())
            .anyMatch(store::hasSameSettingsAs)
        && inputs.revision() == store.revision()
        && !restrictions.unmanaged().contains(group)
        && !restrictions.disabled().contains(group)
        && (firstDisabled == null || precedes(resource, firstDisabled, group));
  }

  private boolean precedes(Resource resource, Resource other, GroupName group) {
    return policy.get().groups().stream()
        .filter(line -> line.name().equals(group))
        .flatMap(line -> line.resources().stream().takeWhile(it -> !it.isSameAs(other)))
        .anyMatch(resource::isSameAs);
  }

  /** Stops the disabled resources of lines that also have enabled ones. */
  public void applyDisabledResources(Restrictions applied) {
    resources.setFirstDisabledResources(applied.firstDisabled());
  }

  /**
   * Whether nothing has changed and no maintenance is active or ending, so that evaluation can be
   * skipped. This is true in nearly every step.
   */
  private boolean canSkipEvaluation() {
    for (Peer peer : peers) {
      if (reportsUnprobedTargets(peer)) {
        return false;
      }
    }
    return !reloaded
        && maintenance.hasNoTargets()
        && inputs.unprobedAnywhere().isEmpty()
        && inputs.revision() == store.revision();
  }

  private List<PeerReport> peerReports(Moment now, Function<Peer, PeerFacts> facts) {
    Duration oneWayTimeout = policy.get().timing().keepaliveIntervals(Peer.RECONNECT_BEATS);
    List<PeerReport> reports = new ArrayList<>();
    for (Peer peer : peers) {
      PeerFacts known = facts.apply(peer);
      if (known.probeRequired() || !known.absent()) {
        boolean mustConfirm =
            known.probeRequired() || (peer.isAlive() && !peer.hasOneWayLinkFor(now, oneWayTimeout));
        reports.add(
            new PeerReport(
                peer.name(),
                peer.adminReport().map(AdminReport::unprobedOwned).orElse(List.of()),
                peer.adminReport().map(AdminReport::unprobedOthers).orElse(List.of()),
                mustConfirm && hasUnconfirmedSettings(peer)));
      }
    }
    return reports;
  }

  /** Whether maintenance is on or ending, and the peer has not reported its probes after it. */
  public boolean lacksProbeOf(Peer peer) {
    return reportsUnprobedTargets(peer)
        || (!maintenance.hasNoTargets()
            && hasUnconfirmedSettings(peer)
            && !isReportedAsProbed(peer));
  }

  private static boolean reportsUnprobedTargets(Peer peer) {
    return peer.adminReport().filter(AdminReport::hasUnprobedTargets).isPresent();
  }

  /**
   * Whether another node's report can replace the peer's own. Equal settings show that it refers to
   * the latest maintenance. It never suffices for a node that runs a group: that node would restore
   * a missing resource without a new vote, although the peer may run it under another group name.
   */
  private boolean isReportedAsProbed(Peer peer) {
    return !resources.isAnyRunning(Holdings.ALL)
        && peers.stream()
            .flatMap(it -> it.adminReport().stream())
            .anyMatch(it -> it.probedPeers().contains(peer.name()) && store.hasSameSettingsAs(it));
  }

  private List<NodeName> probedPeers() {
    return peersWithOnlyOwnedGroups.stream()
        .filter(it -> it.isAlive() && !hasDifferentSettings(it) && !reportsUnprobedTargets(it))
        .map(Peer::name)
        .toList();
  }

  private boolean hasUnconfirmedSettings(Peer peer) {
    return !peer.hasBeenSeen() || hasDifferentSettings(peer);
  }

  boolean haveAllPeersSameSettings() {
    return peers.stream().allMatch(it -> it.isAlive() && !hasUnconfirmedSettings(it));
  }

  private boolean hasDifferentSettings(Peer peer) {
    return peer.adminReport().filter(it -> !store.hasSameSettingsAs(it)).isPresent();
  }

  private void updateRestrictionsAndPersist(Moment now, SortedSet<String> unprobed) {
    Inputs before = inputs;
    inputs =
        new Inputs(
            store.revision(),
            maintenance.targetsAwaitingOwnerProbe(),
            maintenance.targetsAwaitingNonOwnerProbe(),
            unprobed);
    if (inputs.equals(before) && !reloaded) {
      return;
    }
    boolean changed =
        !inputs.equals(
            new Inputs(before.revision, before.unprobedOwned, before.unprobedOthers, unprobed));
    if (changed || (reloaded && !knownResources.isEmpty())) {
      outbox.addBeforeExitOrRejoin(
          new Action.StoreAdminState(
              new AdminState(
                  store.allSettings(now),
                  maintenance.unprobedTargets(),
                  store.history(),
                  List.copyOf(knownResources))));
    }
    unsent |= changed;
    reloaded = false;
    Restrictions next = computeRestrictions(now);
    // A reload alone can also change the unmanaged groups, by renaming or removing one.
    if (!unprobed.containsAll(before.unprobedAnywhere)
        && !next.unmanaged().containsAll(restrictions.unmanaged())) {
      outbox.logDecision(INFO, "Maintenance has ended", "all reachable nodes have been probed");
    }
    restrictions = next;
  }

  private Restrictions computeRestrictions(Moment now) {
    SortedSet<NodeName> standby = new TreeSet<>();
    SortedSet<GroupName> disabled = new TreeSet<>();
    Map<GroupName, Resource> firstDisabled = new TreeMap<>();
    for (AdminSetting setting : store.activeSettings(now)) {
      SettingKey key = setting.key();
      if (key.kind() == Kind.STANDBY && NodeName.isValid(key.target())) {
        standby.add(NodeName.of(key.target()));
      } else if (key.kind() == Kind.DISABLED) {
        for (Group line : scopes.targets().linesCoveredBy(setting)) {
          scopes
              .firstDisabledResource(setting, line)
              .ifPresentOrElse(
                  it -> firstDisabled.merge(line.name(), it, leftmostResourceSelector(line)),
                  () -> disabled.add(line.name()));
        }
      }
    }
    SortedSet<GroupName> unmanaged = scopes.affectedGroups(inputs.unprobedAnywhere());
    // The probes after maintenance must cover the whole line.
    firstDisabled.keySet().removeAll(unmanaged);
    firstDisabled.keySet().removeAll(disabled);
    return new Restrictions(
        standby,
        disabled,
        firstDisabled,
        unmanaged,
        scopes.affectedGroups(inputs.unprobedOwned()),
        store.isOn(new SettingKey(Kind.MAINTENANCE, AdminSetting.CLUSTER)));
  }

  private static BinaryOperator<Resource> leftmostResourceSelector(Group line) {
    return BinaryOperator.minBy(Comparator.comparingInt(line.resources()::indexOf));
  }

  public Moment wakeAt() {
    return Moment.earlier(stepAt, store.wakeAt());
  }

  /** What ending maintenance waits for. */
  public Optional<Wait> maintenanceEndWait() {
    if (awaitedNodes.isEmpty()) {
      return Optional.empty();
    }
    String nodes = awaitedNodes.stream().map(NodeName::text).collect(Collectors.joining(", "));
    return Optional.of(
        Wait.atMostUntil(
            Moment.NEVER,
            "Maintenance has not ended",
            "the resources on %s have not been probed".formatted(nodes)));
  }

  /** The report has changed in a way that peers should learn before the next keepalive. */
  public boolean hasUnsentChanges() {
    return unsent;
  }

  /** The report for a heartbeat that is being sent now. */
  public AdminReport takeHeartbeatReport(Moment now) {
    unsent = false;
    SortedMap<String, GroupState> transitions = new TreeMap<>();
    resources.groupsInTransition().entrySet().stream()
        .sorted(Comparator.comparing(it -> it.getValue() == GroupState.STOPPED))
        .limit(AdminReport.TRANSITIONS_MAX)
        .forEach(it -> transitions.put(targetId(it.getKey()), it.getValue()));
    boolean confirmed = peersWithOtherSettings().isEmpty();
    corrected = confirmed ? List.of() : outdatedPeerSettings();
    return new AdminReport(
        store.digest(),
        store.detailsDigest(),
        confirmed ? List.of() : store.settingsToAdvertise(now, corrected),
        confirmed ? SettingHistory.NONE : store.history(),
        maintenance.targetsAwaitingOwnerProbe(),
        maintenance.targetsAwaitingNonOwnerProbe(),
        probedPeers(),
        transitions);
  }

  private String targetId(GroupName group) {
    return GroupTargets.targetId(scopes.targets().targetOf(group));
  }

  private List<NodeName> peersWithOtherSettings() {
    return livePeersMatching(this::hasDifferentSettings);
  }

  /** Live peers whose version has no administrative settings. */
  List<NodeName> unsupportedPeers() {
    return livePeersMatching(it -> it.adminReport().isEmpty());
  }

  private List<NodeName> livePeersMatching(Predicate<Peer> filter) {
    return peers.stream()
        .filter(it -> it.isAlive() && !it.isShuttingDown() && filter.test(it))
        .map(Peer::name)
        .toList();
  }

  /** A group is not in its wanted state on that node. */
  public record Transition(GroupName group, NodeName node, GroupState state) {}

  /** Those of this node, and those that its live peers report. */
  public List<Transition> transitions() {
    List<Transition> transitions = new ArrayList<>();
    resources
        .groupsInTransition()
        .forEach(
            (group, state) -> transitions.add(new Transition(group, policy.get().self(), state)));
    for (Peer peer : peers) {
      reportedTransitions(peer)
          .forEach((id, state) ->
              scopes
                  .targets()
                  .findGroup(id)
                  .ifPresent(it -> transitions.add(new Transition(it.name(), peer.name(), state))));
    }
    return transitions;
  }

  private static Map<String, GroupState> reportedTransitions(Peer peer) {
    return peer.isAlive() && !peer.isShuttingDown() && peer.adminReport().isPresent()
        ? peer.adminReport().get().transitions()
        : Collections.emptySortedMap();
  }

  public Set<GroupName> disabledGroups() {
    return new TreeSet<>(restrictions.disabled());
  }

  public AdminView status(Moment now) {
    boolean complete =
        peers.stream()
            .map(Administration::reportedTransitions)
            .allMatch(it ->
                it.size() < AdminReport.TRANSITIONS_MAX || it.containsValue(GroupState.STOPPED));
    return new AdminView(
        activeSettingViews(now),
        peersWithOtherSettings().stream().map(NodeName::text).toList(),
        unsupportedPeers().stream().map(NodeName::text).toList(),
        restrictions.unmanaged().stream().map(GroupName::text).toList(),
        restrictions.disabled().stream().map(GroupName::text).toList(),
        !awaitedNodes.isEmpty(),
        transitions().stream()
            .map(it ->
                new AdminView.Transition(
                    it.group.text(), it.node.text(), OpenEnum.of(GroupStatus.of(it.state))))
            .toList(),
        complete);
  }

  /** A setting whose resources are now in several lines is listed for each of them. */
  private List<AdminView.Setting> activeSettingViews(Moment now) {
    Map<List<String>, AdminView.Setting> views = new LinkedHashMap<>();
    for (AdminSetting it : store.activeSettings(now)) {
      List<String> names =
          scopes.independentLines(it).stream().map(line -> line.name().text()).toList();
      for (String name : names.isEmpty() ? List.of(targetName(it.key())) : names) {
        views.putIfAbsent(
            List.of(it.key().kind().word(), name),
            new AdminView.Setting(
                OpenEnum.of(SettingKind.of(it.key().kind())),
                Optional.of(name).filter(target -> !target.equals(AdminSetting.CLUSTER)),
                it.user(),
                it.node().text(),
                it.setAt(),
                it.left().map(Duration::toMillis)));
      }
    }
    return List.copyOf(views.values());
  }
}
