package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.TrackReference;
import heartbeat4j.tools.migrate.keepalived.TrackedItem;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reports weights that never had their apparent effect in keepalived. */
final class IneffectiveSettings {
  /** Weights that allow more different totals are reported without being examined. */
  private static final int TOTALS_MAX = 256;

  private IneffectiveSettings() {}

  /** In keepalived, a weight causes a failover only if it reverses the order of priorities. */
  static void checkWeight(
      Remarks remarks, ImportedGroup group, VrrpInstance instance, TrackReference track) {
    int weight = track.weight();
    if (weight == 0) {
      return;
    }
    String subject = track.title() + " weight " + weight;
    Optional<Integer> priorityGap = group.ranking().priorityGap();
    String ignored = "this never caused a failover in keepalived, because ";
    String newBehaviour =
        "; now any healthier node takes over. To prevent that, remove the check from ha.cf";
    if (track.kind() == TrackedItem.Kind.FILE) {
      remarks.reportDifferent(
          track.place(),
          "%s: keepalived multiplies the file's value by the weight, and a value of %d"
              + " or more is a fault; now any value but 0 fails the check, and a"
              + " healthier node takes over",
          subject,
          Math.ceilDiv(TrackReference.FILE_ADJUSTMENT_MAX + 1, -weight));
    } else if (!isSharedByAllMembers(instance, track)) {
      remarks.reportDifferent(
          track.place(),
          "%s: in keepalived, this changes the priority of only some members of the sync"
              + " group, which then disagree about the master%s",
          subject,
          newBehaviour);
    } else if (group.nopreempt()) {
      remarks.reportDifferent(
          track.place(),
          "%s: %snopreempt prevents a takeover from a node with lower priority%s",
          subject,
          ignored,
          newBehaviour);
    } else if (priorityGap.isPresent() && Math.abs(weight) <= priorityGap.get()) {
      remarks.reportDifferent(
          track.place(),
          "%s: alone, %sthe priorities differ by %d%s",
          subject,
          ignored,
          priorityGap.get(),
          newBehaviour);
    } else if (priorityGap.isEmpty()) {
      remarks.reportDifferent(
          track.place(),
          "%s: keepalived fails over only if the weight drops the priority below the"
              + " peer's; now any healthier node takes over",
          subject);
    }
  }

  private static boolean isSharedByAllMembers(VrrpInstance instance, TrackReference track) {
    return instance.syncGroup.stream()
        .flatMap(group -> group.members.stream())
        .map(member -> member.checks.get(track.title()))
        .allMatch(other -> other != null && other.weight() == track.weight());
  }

  /** Reports weights that each outweigh the priority gap, but not in every combination. */
  static void checkCombinedWeights(
      Remarks remarks, ImportedGroup group, List<KeepalivedConfig> hosts) {
    List<Priority> priorities =
        group.ranking().nodes().stream()
            .flatMap(node -> hosts.stream().filter(host -> host.node.equals(node)))
            .flatMap(host -> Priority.of(group, host).stream())
            .toList();
    int gap = group.ranking().priorityGap().orElse(0);
    boolean reportedSingly =
        priorities.stream()
            .flatMap(it -> it.penalties().stream())
            .anyMatch(penalty -> 0 < penalty && penalty <= gap);
    for (int i = 0; i < priorities.size() && !group.nopreempt(); i++) {
      Priority preferred = priorities.get(i);
      if (priorities.stream()
          .skip(i + 1L)
          .anyMatch(lower -> preferred.canRankDifferently(lower, reportedSingly))) {
        remarks.reportDifferent(
            group.firstInstance().place,
            "%s: the node whose failing checks have the lowest total"
                + " weight now runs the group; for some combinations,"
                + " keepalived's priorities chose another node. Review the"
                + " weights in ha.cf",
            group.keepalivedName());
      }
    }
  }

  /** A host's instance, and each total that failing checks can subtract from its priority. */
  private record Priority(VrrpInstance instance, int healthyTotal, Set<Integer> penalties) {
    static Optional<Priority> of(ImportedGroup group, KeepalivedConfig host) {
      List<VrrpInstance> instances = ImportedGroups.instancesOn(group.members(), host);
      Set<String> counted = new HashSet<>();
      Set<Integer> sums = new HashSet<>(Set.of(0));
      for (VrrpInstance instance : instances) {
        for (TrackReference check : instance.weightedChecks()) {
          if (counted.add(check.title()) && sums.size() <= TOTALS_MAX) {
            List.copyOf(sums).forEach(sum -> sums.add(sum + Math.abs(check.weight())));
          }
        }
      }
      return instances.stream()
          .findFirst()
          .map(first -> new Priority(first, first.healthyTotal(), sums));
    }

    /** With {@code onlyEqual}, only hosts that lose the same total are compared. */
    boolean canRankDifferently(Priority lower, boolean onlyEqual) {
      if (Math.max(penalties.size(), lower.penalties.size()) > TOTALS_MAX) {
        return true;
      }
      for (int own : penalties) {
        for (int other : lower.penalties) {
          int lead = after(own) - lower.after(other);
          if (own + other > 0
              && (own == other || !onlyEqual)
              && (own > other ? lead >= 0 : lead <= 0)) {
            return true;
          }
        }
      }
      return false;
    }

    private int after(int penalty) {
      return instance.priorityAt(healthyTotal - penalty);
    }
  }
}
