package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.tools.agent.NodeDirectory;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.cluster.CommandReport.Kind;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Takes nodes from their present to their wanted files: validates, copies and reloads. */
public final class Rollout {
  /** For two minutes, a reload is repeated if it must wait for a group; then it has failed. */
  private static final int RELOAD_POLLS_MAX = 240;

  private static final String RERUN = "run the command again when all nodes are reachable";

  private final Coordinator coordinator;
  private final List<ClusterNode> nodes;
  private final ChangeRecorder recorder;
  private final List<ClusterNode> installed = new ArrayList<>();
  private final List<ClusterNode> reloaded = new ArrayList<>();
  private final List<ClusterNode> started = new ArrayList<>();

  public Rollout(Coordinator coordinator, List<ClusterNode> nodes) {
    this.coordinator = coordinator;
    this.nodes = nodes;
    recorder = new ChangeRecorder(coordinator, nodes);
  }

  public void printDifferences() {
    for (ClusterNode node : nodes) {
      for (String name : node.changedFiles()) {
        String text = FileDiff.describe(name, node.present.get(name), node.wanted.get(name));
        coordinator.print(node.name + ": " + text);
        coordinator.report.add(node.name, Kind.FILE, text);
      }
    }
  }

  /** Whether the last change has given all nodes these files, and their daemons run with them. */
  boolean isInEffect() {
    return recorder.isRecordedEverywhere()
        && nodes.stream()
            .allMatch(node ->
                node.changedFiles().isEmpty()
                    && node.daemon
                        .map(it -> !it.outdated() && node.hasTextsOf(node.loaded))
                        .orElse(true));
  }

  boolean isRunningEverywhere() {
    return isInEffect() && nodes.stream().allMatch(it -> it.daemon.isPresent());
  }

  /** Adds the reloads of {@link #run} to the report. */
  public void reportReloads() {
    nodes.stream()
        .filter(it -> it.daemon.isPresent())
        .forEach(it -> coordinator.report.add(it.name, Kind.RELOAD, "heartbeat"));
  }

  /**
   * Has each node validate its wanted files, and returns the verdict of the first.
   *
   * @param risks receives the findings that the operator may override
   */
  NodeFiles.Validation validate(List<String> risks) {
    List<NodeFiles.Validation> verdicts = new ArrayList<>();
    Findings errors = new Findings();
    Findings missing = new Findings();
    Findings warnings = new Findings();
    for (ClusterNode node : nodes) {
      NodeFiles.Validation verdict = node.files.validate(node.wanted);
      verdicts.add(verdict);
      node.links = verdict.links();
      node.warnings = verdict.warnings();
      verdict.restarts().forEach(it -> coordinator.report.add(node.name, Kind.RESTART_PENDING, it));
      verdict.errors().forEach(it -> errors.add(node, it));
      verdict.missing().forEach(it -> missing.add(node, it));
      verdict.warnings().stream()
          .filter(it -> !verdict.warningsAboutMissing().contains(it))
          .forEach(it -> warnings.add(node, it));
    }
    warnings.lines().forEach(coordinator::print);
    if (!errors.lines().isEmpty()) {
      throw new NodeException(String.join("\n", errors.lines()) + "\nnothing was changed");
    }
    risks.addAll(missing.lines());
    if (risks.isEmpty()) {
      coordinator.print("The files are valid on all nodes");
    }
    return verdicts.getFirst();
  }

  /** States a finding once, with all nodes that have reported it. */
  private static final class Findings {
    private final Map<String, StringJoiner> reporters = new LinkedHashMap<>();

    void add(ClusterNode node, String text) {
      reporters.computeIfAbsent(text, _ -> new StringJoiner(", ")).add(node.name);
    }

    List<String> lines() {
      return reporters.entrySet().stream().map(it -> it.getValue() + ": " + it.getKey()).toList();
    }
  }

  /** Copies the files and reloads the daemons. If a node refuses, all return to their files. */
  public void run() {
    runWithStartOf(List.of());
  }

  /** As {@link #run}, and starts these nodes before the reloads. */
  void runWithStartOf(List<ClusterNode> joining) {
    recorder.prepare(false);
    copyAndReload(joining, recorder::store);
  }

  /**
   * As {@link #run}, but recorded last, so that an interrupted undo can be repeated. The daemons
   * read the record with a second reload, and can then tell a skipped node that it is outdated.
   */
  void runAsUndo() {
    recorder.prepare(true);
    copyAndReload(List.of(), () -> {});
    recorder.store();
    requireNoneLost(reloadAll());
  }

  private void copyAndReload(List<ClusterNode> joining, Runnable afterCopying) {
    List<String> lost;
    try {
      nodes.forEach(this::install);
      afterCopying.run();
      for (ClusterNode node : joining) {
        if (node.daemon.isEmpty()) {
          started.add(node);
        }
        start(node);
      }
      lost = reloadAll();
    } catch (NodeException e) {
      throw new NodeException(
          e.getMessage()
              + "\n"
              + rollBack()
              + (e.kind() == NodeException.Kind.UNREACHABLE ? "; " + RERUN : ""));
    }
    requireNoneLost(lost);
    nodes.forEach(it -> it.present.putAll(it.wanted));
  }

  private static void requireNoneLost(List<String> lost) {
    if (!lost.isEmpty()) {
      throw new NodeException(String.join("\n", lost) + "\nall nodes have the new files; " + RERUN);
    }
  }

  /** Also without a change, because the node then verifies that nobody has edited its files. */
  private void install(ClusterNode node) {
    List<String> changed = node.changedFiles();
    if (!changed.isEmpty()) {
      installed.add(node);
    }
    for (String name : changed) {
      List<NodeDirectory> directories = node.wantedDirectories.getOrDefault(name, List.of());
      if (!directories.isEmpty() && !node.present.get(name).exists()) {
        node.files.createDirectories(name, directories);
      }
    }
    node.files.install(node.present, node.wanted);
    if (!changed.isEmpty()) {
      coordinator.print(node.name + ": wrote " + ConfigText.printable(String.join(", ", changed)));
    }
  }

  void start(ClusterNode node) {
    boolean atBoot = node.control.enableAndStart();
    coordinator.printProgress(
        node.name
            + ": started heartbeat"
            + (atBoot
                ? ""
                : "; it could not be enabled at boot, so install its systemd"
                    + " unit or init script"));
  }

  /**
   * The source reloads last: its previous files contain the operator's edit, so no rollback can
   * undo its reload. A lost node will load the new files when it boots, so the others continue.
   */
  private List<String> reloadAll() {
    List<String> lost = new ArrayList<>();
    for (ClusterNode node :
        nodes.stream().sorted(Comparator.comparing(coordinator::isSource)).toList()) {
      if (node.daemon.isPresent()) {
        reloaded.add(node);
        try {
          reload(node);
          coordinator.printProgress(node.name + ": reloaded");
        } catch (NodeException e) {
          if (e.kind() == NodeException.Kind.REFUSED) {
            throw e;
          }
          lost.add(e.getMessage());
        }
      }
    }
    return lost;
  }

  private void reload(ClusterNode node) {
    Optional<ControlResult.Refused> refusal = node.control.tryReload();
    for (int polls = 0; refusal.isPresent(); polls++) {
      if (!refusal.get().temporary() || polls == RELOAD_POLLS_MAX) {
        throw node.failure("the reload was refused: " + refusal.get().reason());
      }
      if (polls == 0) {
        coordinator.print(node.name + ": waiting for a group to start or stop");
      }
      coordinator.pause();
      refusal = node.control.tryReload();
    }
  }

  /** Returns the outcome, for the operator. */
  private String rollBack() {
    StringJoiner outcome = new StringJoiner("\n");
    // Before the reloads, or a daemon would advertise a change that it no longer has.
    for (ClusterNode node : nodes) {
      try {
        recorder.restore(node);
      } catch (NodeException e) {
        outcome.add("the change is still on record on " + e.getMessage());
      }
    }
    for (ClusterNode node :
        Stream.concat(started.stream(), installed.reversed().stream()).distinct().toList()) {
      try {
        if (started.contains(node)) {
          node.control.disableAndStop();
        }
        Map<String, NodeFile> previous = new TreeMap<>(node.present);
        previous.keySet().retainAll(node.changedFiles());
        // The daemon stops a new resource only after the reload, and needs its files then.
        if (reloaded.contains(node) && previous.values().removeIf(it -> !it.exists())) {
          coordinator.print(node.name + ": keeps the new scripts and parameter files");
        }
        node.files.install(node.wanted, previous);
        if (reloaded.contains(node) && !coordinator.holdsEdit(node)) {
          reload(node);
        }
      } catch (NodeException e) {
        outcome.add("rollback failed on " + e.getMessage());
      }
    }
    reloaded.stream()
        .limit(Math.max(0, reloaded.size() - 1))
        .filter(it -> !installed.contains(it))
        .forEach(it -> outcome.add(it.name + ": had the new files already, and has loaded them"));
    return outcome
        .add(
            (outcome.length() == 0 ? "all" : "the other")
                + " nodes have the files that they had before this step")
        .toString();
  }
}
