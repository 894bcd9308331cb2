package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Directive.Agreement;
import heartbeat4j.tools.agent.AppliedFiles;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a command may leave the unreachable members behind.
 *
 * @param nodes the members that were reached
 * @param failures why the others were not, by name
 */
record OfflineMembers(
    Coordinator coordinator, List<ClusterNode> nodes, Map<String, NodeException> failures) {
  boolean isEmpty() {
    return failures.isEmpty();
  }

  /** Refuses unless the operator has asked to skip these members, and they are off. */
  void requireSkippable(boolean skipOffline, boolean force) {
    if (isEmpty()) {
      return;
    }
    List<String> objections = objectionsToSkipping(force);
    if (skipOffline && objections.isEmpty()) {
      if (!force && areAllOutdated(nodes)) {
        throw new NodeException(
            ("the reachable nodes are outdated, and only the offline %s can have the newest"
                    + " files\nnothing was changed; start that node, or copy its files here and"
                    + " run ha reload; --force uses the outdated files instead")
                .formatted(names()));
      }
      coordinator.print("Skipping the offline " + names());
      return;
    }
    List<String> report = new ArrayList<>();
    failures.values().forEach(it -> report.add(it.getMessage()));
    report.addAll(objections);
    report.add(
        objections.isEmpty()
            ? "nothing was changed; add --skip-offline to change resources and checks"
                + " on the other nodes"
            : "nothing was changed; --skip-offline skips only a node that is off");
    if (objections.isEmpty()) {
      report.add(waysForward());
    }
    throw new NodeException(String.join("\n", report));
  }

  /** Refuses unless these members are off. */
  void requireOff(boolean force) {
    List<String> objections = objectionsToSkipping(force);
    if (!objections.isEmpty()) {
      throw new NodeException(
          Stream.concat(
                  failures.values().stream().map(NodeException::getMessage), objections.stream())
              .collect(Collectors.joining("\n", "", "\nnothing was changed")));
    }
  }

  private String waysForward() {
    return String.join("\n", new AbsentMembers(coordinator, failures).waysForward());
  }

  /** Whether each running daemon has missed a change, and no stopped node has newer files. */
  static boolean areAllOutdated(List<ClusterNode> nodes) {
    List<DaemonView> daemons = nodes.stream().flatMap(it -> it.daemon.stream()).toList();
    return !daemons.isEmpty()
        && daemons.stream().allMatch(DaemonView::outdated)
        && nodes.stream()
            .filter(it -> it.daemon.isEmpty())
            .noneMatch(stopped -> nodes.stream().anyMatch(it -> it.hasMissedChangeOf(stopped)));
  }

  /** A live member's address would answer the probes of the others, so it is reported alone. */
  private List<String> objectionsToSkipping(boolean force) {
    List<String> live = failures.keySet().stream().filter(this::sendsHeartbeats).toList();
    return live.isEmpty()
        ? failures.keySet().stream().flatMap(it -> doubtsAboutSilentNode(it, force)).toList()
        : live.stream().map(AbsentMembers::describeLiveMember).toList();
  }

  private boolean sendsHeartbeats(String name) {
    return nodes.stream()
        .flatMap(it -> it.daemon.stream())
        .anyMatch(it -> it.silentMillis().containsKey(name));
  }

  private Stream<String> doubtsAboutSilentNode(String name, boolean force) {
    Optional<String> doubt =
        force
            ? Optional.empty()
            : new DeathCheck(coordinator, nodes, name).findDoubt(failures.get(name));
    if (doubt.isPresent()) {
      return Stream.of(
          ("no heartbeats arrive from %s, but its host may be up: %s; repair the login,"
                  + " or power the host off; --force treats it as off")
              .formatted(name, doubt.get()));
    }
    if (nodes.stream().allMatch(it -> it.daemon.isEmpty())) {
      return Stream.of(
          "no daemon runs that could tell whether %s sends heartbeats; start heartbeat"
              .formatted(name));
    }
    return Stream.empty();
  }

  /** Refuses a change that the skipped members must not miss. The wanted files must be set. */
  void requireHarmlessChange() {
    if (isEmpty()) {
      return;
    }
    // One node's files are compared, preferably the source's, because an outdated one catches up.
    List<ClusterNode> sourceFirst =
        nodes.stream().sorted(Comparator.comparing(it -> !coordinator.isSource(it))).toList();
    Optional<ClusterNode> withRecord =
        sourceFirst.stream().filter(it -> it.applied.isPresent()).findFirst();
    List<String> objections =
        withRecord
            .map(this::findUnsafeChangesSinceRecord)
            .orElseGet(() -> findUnsafeEdits(sourceFirst));
    if (!objections.isEmpty()) {
      throw new NodeException(
          String.join("\n", objections)
              + "\nnothing was changed; take that back to apply the rest now\n"
              + waysForward());
    }
    if (withRecord.isEmpty()) {
      coordinator.print(
          ("warning: no earlier change is on record, so only the edit was checked; if a reload or"
                  + " restart has loaded other links, keys, timing or fencing without the offline"
                  + " %s, copy them there before heartbeat starts")
              .formatted(names()));
    }
  }

  /**
   * Every change without a member has passed this check, so the last one on record has the shared
   * settings of the last one in which that member took part. The loaded files may have others.
   */
  private List<String> findUnsafeChangesSinceRecord(ClusterNode node) {
    AppliedFiles applied = node.applied.orElseThrow();
    List<String> objections = new ArrayList<>(findUnsafeChanges(applied.files(), node.wanted));
    if (!objections.isEmpty()
        && !node.loaded.isEmpty()
        && !findUnsafeChanges(applied.files(), node.loaded).isEmpty()) {
      objections.add(
          ("%s: a reload or restart has already loaded such a setting since %s; do not start"
                  + " heartbeat on the offline %s without that setting")
              .formatted(node.name, applied.change(), names()));
    }
    return objections;
  }

  private List<String> findUnsafeEdits(List<ClusterNode> sourceFirst) {
    ChangeRecorder history = new ChangeRecorder(coordinator, nodes);
    for (ClusterNode node : sourceFirst) {
      Map<String, NodeFile> before = history.filesBefore(node);
      if (!before.isEmpty()) {
        return findUnsafeChanges(before, node.wanted);
      }
    }
    ClusterNode source = sourceFirst.getFirst();
    return source.loaded.isEmpty()
        ? List.of(
            source.name
                + ": the files before the edit are unknown, so it cannot be"
                + " checked; ha reload loads it on this node alone")
        : findUnsafeChanges(source.loaded, source.wanted);
  }

  private List<String> findUnsafeChanges(
      Map<String, NodeFile> before, Map<String, NodeFile> after) {
    List<String> objections = new ArrayList<>();
    String objection = "%s cannot change without the %s: on its return, such a node %s";
    for (Agreement subject : EnumSet.complementOf(EnumSet.of(Agreement.LOCAL))) {
      Set<String> changed =
          changedDirectives(
              subject,
              HaCfText.of(before.get(ConfigFiles.HA_CF).text()),
              HaCfText.of(after.get(ConfigFiles.HA_CF).text()));
      if (!changed.isEmpty()) {
        objections.add(
            objection.formatted(
                String.join(" and ", changed) + " in ha.cf",
                "offline " + names(),
                consequenceOfDiffering(subject)));
      }
    }
    if (!KeyFile.parse(before.get(ConfigFiles.AUTHKEYS).text())
        .equals(KeyFile.parse(after.get(ConfigFiles.AUTHKEYS).text()))) {
      objections.add(
          objection.formatted(
              "the keys in authkeys",
              "offline " + names(),
              consequenceOfDiffering(Agreement.LINKS)));
    }
    return objections;
  }

  /** The differences of the peers usually show the edit, but all peers may be offline. */
  void printEditOfOnlyNode() {
    ClusterNode node = nodes.getFirst();
    if (isEmpty() || nodes.size() > 1 || !coordinator.holdsEdit(node)) {
      return;
    }
    new ChangeRecorder(coordinator, nodes)
        .filesBefore(node)
        .forEach((name, before) -> {
          NodeFile after = node.wanted.getOrDefault(name, before);
          if (!after.text().equals(before.text())) {
            coordinator.print(
                node.name
                    + ": "
                    + FileDiff.describe(
                        name,
                        before.owner().isEmpty() ? after.withText(before.text()) : before,
                        after));
          }
        });
  }

  /** A minority cannot tell dead members from a majority that runs behind a broken link. */
  void requireMajority(NodeFiles.Validation verdict) {
    if (verdict.needsMajority() && nodes.size() <= failures.size()) {
      throw new NodeException(
          ("only %d of %d members are reachable, and the others may be running without"
                  + " them\nnothing was changed; --skip-offline needs a majority\n%s")
              .formatted(nodes.size(), nodes.size() + failures.size(), waysForward()));
    }
  }

  /** What the operator has to do later. */
  String nextStep() {
    boolean one = failures.size() == 1;
    return "%s still %s the old files; when %s back, run ha apply on %s"
        .formatted(
            String.join(", ", failures.keySet()),
            one ? "has" : "have",
            one ? "it is" : "they are",
            coordinator.localName());
  }

  private String names() {
    return (failures.size() == 1 ? "node " : "nodes ") + String.join(", ", failures.keySet());
  }

  /** The order of the lines counts too: udpport applies only to the links below it. */
  private static Set<String> changedDirectives(Agreement subject, HaCfText before, HaCfText after) {
    List<List<String>> old = linesOf(subject, before);
    List<List<String>> changed = linesOf(subject, after);
    if (old.equals(changed)) {
      return new TreeSet<>();
    }
    boolean reordered = old.containsAll(changed) && changed.containsAll(old);
    return Stream.concat(old.stream(), changed.stream())
        .filter(it -> reordered || old.contains(it) != changed.contains(it))
        .map(List::getFirst)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<List<String>> linesOf(Agreement subject, HaCfText file) {
    List<Directive> directives =
        Directive.all().stream().filter(it -> it.agreement() == subject).toList();
    return file.select(it -> it.is(directives)).stream().map(HaCfText.Line::words).toList();
  }

  private static String consequenceOfDiffering(Agreement subject) {
    return switch (subject) {
      case MEMBERS -> "would count the votes differently";
      case FENCING -> "would fence, and expect to be fenced, by other rules";
      case LINKS -> "might exchange no heartbeats with the others, and take over their groups";
      case TIMING -> "might declare a live node dead, or be declared dead";
      case PLACEMENT ->
          "could separate groups that must stay together, or stop running groups to reunite them";
      case FAILBACK -> "would move the groups by other rules";
      case LOCAL -> throw new IllegalArgumentException("the nodes may differ in local directives");
    };
  }
}
