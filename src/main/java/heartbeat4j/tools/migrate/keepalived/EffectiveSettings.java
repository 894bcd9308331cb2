package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.tools.migrate.keepalived.TrackedItem.Kind;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Applies the rules by which keepalived combines and overrides settings after reading the file. */
final class EffectiveSettings {
  private static final long VERSION_3_ADVERT_MILLIS_MAX = 40_950;

  /** Each member gets a copy of its sync group's checks; more copies refuse the import. */
  private static final int MEMBER_CHECKS_MAX = 200_000;

  private final KeepalivedConfig host;
  private final Remarks remarks;

  private EffectiveSettings(KeepalivedConfig host, Remarks remarks) {
    this.host = host;
    this.remarks = remarks;
  }

  static void apply(KeepalivedConfig host, Problems problems, Remarks remarks) {
    EffectiveSettings settings = new EffectiveSettings(host, remarks);
    settings.resolveSyncGroups();
    for (VrrpInstance instance : host.instances) {
      settings.applyVersion(instance);
      settings.applyInitialState(instance);
      settings.addOwnChecks(instance);
    }
    long memberChecks = 0;
    for (VrrpInstance group : host.syncGroups) {
      memberChecks += (long) group.members.size() * group.tracks.size();
      if (memberChecks > MEMBER_CHECKS_MAX) {
        problems
            .at(group.place)
            .error(
                "more than %d checks of sync groups, counted once for each member;"
                    + " split the cluster",
                MEMBER_CHECKS_MAX);
        return;
      }
      settings.addGroupChecks(group);
    }
  }

  private void resolveSyncGroups() {
    Map<String, VrrpInstance> byName = new HashMap<>();
    host.instances.forEach(instance -> byName.put(instance.name, instance));
    for (VrrpInstance group : host.syncGroups) {
      for (Word name : group.memberNames) {
        VrrpInstance member = byName.get(name.text());
        if (member == null) {
          remarks.reportTolerated(
              name.place(),
              "%s: there is no such vrrp_instance%s",
              ConfigText.printable(name.text()),
              Remarks.didYouMean(name.text(), byName.keySet()));
        } else if (member.syncGroup.isPresent()) {
          remarks.reportTolerated(
              name.place(),
              "%s: ignored, as in keepalived, because it is already in sync group %s",
              member.name,
              member.syncGroup.get().name);
        } else {
          member.syncGroup = Optional.of(group);
          group.members.add(member);
        }
      }
      if (group.members.isEmpty()) {
        remarks.reportTolerated(
            group.place, "%s: ignored, as in keepalived, because it has no members", group.name);
      }
    }
    host.syncGroups.removeIf(group -> group.members.isEmpty());
  }

  /** VRRP version 2 advertises whole seconds, and version 3 hundredths. */
  private void applyVersion(VrrpInstance instance) {
    if (instance.version == 0) {
      instance.version = instance.isIpv6() ? 3 : host.globals.version;
    } else if (instance.isIpv6() && isStrict(instance)) {
      instance.version = 3;
    }
    long unit = instance.version == 2 ? 1000 : 10;
    long rounded = Math.max(1, (instance.advertMillis + unit / 2) / unit) * unit;
    long millis = instance.version == 2 ? rounded : Math.min(rounded, VERSION_3_ADVERT_MILLIS_MAX);
    if (millis != instance.advertMillis) {
      remarks.note(
          instance.advertPlace.orElseThrow(),
          "advert_int: %s with VRRP version %d, as in keepalived",
          Formats.secondsWithoutUnit(millis),
          instance.version);
    }
    instance.advertMillis = millis;
    if (isStrict(instance)) {
      instance.downAdverts = GlobalDefs.DOWN_ADVERTS_DEFAULT;
    }
  }

  private boolean isStrict(VrrpInstance instance) {
    return instance.strict.orElse(host.globals.strict);
  }

  /** In strict mode and with AH authentication, only priority 255 starts as MASTER. */
  private void applyInitialState(VrrpInstance instance) {
    boolean usesAh =
        instance.authenticationType.equals("AH")
            && instance.hasPassword
            && instance.version == 2
            && !instance.isIpv6();
    boolean priorityDecides = isStrict(instance) || (!instance.master && !instance.backup);
    boolean startsAsMaster =
        priorityDecides ? instance.isOwner() : instance.master && (instance.isOwner() || !usesAh);
    if (instance.nopreempt.isPresent() && (startsAsMaster || instance.isOwner())) {
      remarks.note(
          instance.nopreempt.get(),
          "nopreempt: has no effect with %s, as in keepalived",
          instance.master ? "state MASTER" : "priority 255");
      instance.nopreempt = Optional.empty();
    }
    if (instance.delayPlace.isPresent()
        && (startsAsMaster || isStrict(instance) || !instance.preempts())) {
      remarks.note(
          instance.delayPlace.get(),
          "preempt_delay: has no effect with %s, as in keepalived",
          startsAsMaster ? "state MASTER" : instance.preempts() ? "strict mode" : "nopreempt");
      instance.delayPlace = Optional.empty();
      instance.preemptDelayMillis = 0;
    }
  }

  /** keepalived also tracks the interfaces of the instance, its addresses and its routes. */
  private void addOwnChecks(VrrpInstance instance) {
    if (instance.tracksOwnInterface) {
      requireInterface(instance, instance.device);
    }
    for (TrackReference track : instance.tracks.values()) {
      effectiveCheck(instance, track).ifPresent(check -> addCheck(instance, check));
    }
    instance.addresses.stream()
        .filter(it -> it.tracked() && !it.device().equals(instance.device))
        .forEach(it -> requireInterface(instance, it.device()));
    instance.routes.stream()
        .flatMap(route -> route.trackedDevices().stream())
        .forEach(device -> requireInterface(instance, device));
  }

  private void requireInterface(VrrpInstance instance, String device) {
    if (!device.equals("lo")) {
      addCheck(instance, TrackReference.toInterface(instance.place, device));
    }
  }

  private Optional<TrackReference> effectiveCheck(VrrpInstance instance, TrackReference track) {
    if (track.kind() == Kind.INTERFACE && track.item().name().equals(instance.device)) {
      if (!instance.tracksOwnInterface) {
        reportIgnored(track, "for the instance's own interface with dont_track_primary");
      } else if (track.weight() != 0) {
        reportOverriddenWeight(track, instance);
      }
      return Optional.empty();
    }
    boolean inPlainGroup = instance.syncGroup.filter(group -> !group.weighted).isPresent();
    String reason =
        instance.isOwner()
            ? "at priority 255, which is the default with state MASTER"
            : "in a sync group without sync_group_tracking_weight";
    boolean weightIgnored =
        instance.isOwner()
            || (inPlainGroup && (track.kind() == Kind.SCRIPT || track.kind() == Kind.FILE));
    if (track.weight() == 0 || !weightIgnored) {
      return Optional.of(track);
    } else if (track.kind() == Kind.FILE && track.weight() == 1) {
      return Optional.of(withoutWeight(track, reason));
    }
    reportIgnored(track, reason);
    return Optional.empty();
  }

  private void reportIgnored(TrackReference track, String reason) {
    remarks.reportTolerated(
        track.place(),
        "%s weight %d: the check is ignored, as keepalived does %s",
        track.title(),
        track.weight(),
        reason);
  }

  private TrackReference withoutWeight(TrackReference track, String reason) {
    remarks.reportTolerated(
        track.place(),
        "%s weight %d: the check is required, because keepalived clears the weight %s",
        track.title(),
        track.weight(),
        reason);
    return track.withWeight(0);
  }

  private void addGroupChecks(VrrpInstance group) {
    boolean hasOwner = group.members.stream().anyMatch(VrrpInstance::isOwner);
    for (TrackReference track : group.tracks.values()) {
      TrackReference check =
          hasOwner && track.weight() != 0
              ? withoutWeight(track, "if a member has priority 255")
              : track;
      group.members.forEach(member -> addCheck(member, check));
    }
  }

  /** Of two references to one item, the later one counts, unless the first has no weight. */
  private void addCheck(VrrpInstance instance, TrackReference check) {
    TrackReference earlier = instance.checks.putIfAbsent(check.title(), check);
    if (earlier == null || earlier.equals(check)) {
      return;
    }
    if (earlier.weight() != 0) {
      // For a process, keepalived replaces only the weight, and not its direction.
      instance.checks.put(
          check.title(),
          check.kind() == Kind.PROCESS
              ? new TrackReference(check.place(), check.item(), check.weight(), earlier.reverse())
              : check);
    }
    TrackReference lost = earlier.weight() != 0 ? earlier : check;
    if (lost.weight() != 0) {
      reportOverriddenWeight(lost, instance);
    }
  }

  private void reportOverriddenWeight(TrackReference track, VrrpInstance instance) {
    remarks.note(
        track.place(),
        "%s weight %d: the weight has no effect, because %s %s",
        track.item().name(),
        track.weight(),
        instance.name,
        instance.checks.get(track.title()).weight() == 0
            ? "cannot run at all while this check fails"
            : "uses the weight of its sync group");
  }
}
