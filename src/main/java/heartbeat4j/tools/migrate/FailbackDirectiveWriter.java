package heartbeat4j.tools.migrate;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.TimeFormat;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Writes auto_failback and preempt_delay, which keepalived sets for each instance and host. */
final class FailbackDirectiveWriter {
  private final List<KeepalivedConfig> hosts;
  private final List<ImportedGroup> groups;
  private final Remarks remarks;

  private FailbackDirectiveWriter(
      List<KeepalivedConfig> hosts, List<ImportedGroup> groups, Remarks remarks) {
    this.hosts = hosts;
    this.groups = groups;
    this.remarks = remarks;
  }

  static List<String> of(
      List<KeepalivedConfig> hosts, List<ImportedGroup> groups, Remarks remarks) {
    return new FailbackDirectiveWriter(hosts, groups, remarks).lines();
  }

  private List<String> lines() {
    List<VrrpInstance> deciding = groups.stream().flatMap(this::decidingInstances).toList();
    Set<VrrpInstance> counted = Set.copyOf(deciding);
    hosts.stream()
        .flatMap(host -> host.instances.stream())
        .filter(instance -> !counted.contains(instance))
        .forEach(this::reportIgnoredSettings);
    return deciding.stream().allMatch(VrrpInstance::preempts)
        ? withFailback(deciding)
        : withoutFailback(deciding);
  }

  /** A group never fails back to its last node, so that node's settings do not count. */
  private Stream<VrrpInstance> decidingInstances(ImportedGroup group) {
    boolean ranked = group.ranking().priorityGap().orElse(0) > 0;
    return hosts.stream()
        .filter(host -> !ranked || !host.node.equals(group.ranking().nodes().getLast()))
        .flatMap(host -> ImportedGroups.instancesOn(group.members(), host).stream());
  }

  private void reportIgnoredSettings(VrrpInstance instance) {
    String text = "does not affect failback on the host with the lowest priority";
    instance.nopreempt.ifPresent(
        place -> remarks.note(place, "nopreempt: %s, as in keepalived", text));
    instance.delayPlace.ifPresent(
        place -> remarks.note(place, "preempt_delay: %s, as in keepalived", text));
  }

  private List<String> withoutFailback(List<VrrpInstance> deciding) {
    for (VrrpInstance instance : deciding) {
      if (instance.preempts()) {
        remarks.reportDifferent(
            instance.place,
            "%s has no nopreempt, but other instances do; auto_failback"
                + " is global, so it no longer fails back",
            instance.name);
        instance.delayPlace.ifPresent(place ->
            remarks.reportOmitted(place, "preempt_delay: has no effect with auto_failback off"));
      }
    }
    return List.of("# No automatic failback, as with nopreempt.", "auto_failback off");
  }

  private List<String> withFailback(List<VrrpInstance> deciding) {
    for (ImportedGroup group : groups) {
      if (group.ranking().priorityGap().equals(Optional.of(0))) {
        remarks.reportDifferent(
            group.firstInstance().place,
            "%s has equal priorities, so keepalived did not fail it back;"
                + " it now prefers %s. Set auto_failback off if no group should"
                + " fail back",
            group.keepalivedName(),
            group.ranking().nodes().getFirst());
      }
    }
    long delay = deciding.stream().mapToLong(it -> it.preemptDelayMillis).max().orElse(0);
    for (VrrpInstance instance : deciding) {
      if (instance.preemptDelayMillis != delay) {
        remarks.reportDifferent(
            instance.delayPlace.orElse(instance.place),
            "preempt_delay: all groups use the longest delay, %s",
            Formats.secondsWithoutUnit(delay));
      }
    }
    List<String> lines =
        new ArrayList<>(List.of("# A group fails back to its preferred node.", "auto_failback on"));
    if (delay > 0) {
      lines.add("preempt_delay " + TimeFormat.withUnit(delay));
    }
    return lines;
  }
}
