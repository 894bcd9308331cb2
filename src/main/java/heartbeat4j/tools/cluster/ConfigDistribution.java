package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/** Gives all nodes the same configuration, for {@code ha apply}. */
public record ConfigDistribution(Coordinator coordinator, Set<Mode> modes) {
  public enum Mode {
    DRY_RUN,
    FORCE,
    /** Copy only ha.cf and authkeys. */
    PROPAGATE,
    SKIP_OFFLINE,
    UNDO
  }

  public ConfigDistribution(Coordinator coordinator, Mode... modes) {
    this(coordinator, Set.of(modes));
  }

  public void run() {
    ReachedMembers reached = new ReachedMembers(coordinator);
    reached.connect(coordinator.members());
    reached.connectToPeersOfPeers();
    NewestFiles newest = new NewestFiles(coordinator, reached);
    ClusterNode source = chooseSource(newest);
    coordinator.setSource(source, !has(Mode.UNDO));
    List<String> members = membersOf(source);
    reached.connect(members);
    List<ClusterNode> nodes = reached.among(members);
    OfflineMembers offline = new OfflineMembers(coordinator, nodes, reached.failuresAmong(members));
    MemberRepair repair = new MemberRepair(reached, source, members);
    if (!has(Mode.SKIP_OFFLINE)) {
      // A name that was just added to ha.cf is no member that could be skipped.
      repair.requireNoChange();
    }
    offline.requireSkippable(has(Mode.SKIP_OFFLINE), has(Mode.FORCE));
    List<String> risks = offerFiles(source, nodes, newest);
    offline.requireHarmlessChange();
    repair.requireNoChange();
    risks.addAll(repair.findRisks());
    ConfigSource.requireCompatibleKeys(source, nodes);
    MemberRepair.completeLinks(nodes);
    nodes.forEach(new PasswordFiles(coordinator)::protect);
    Rollout rollout = new Rollout(coordinator, nodes);
    ChangeTrial trial = new ChangeTrial(coordinator, nodes);
    review(rollout, trial, nodes, offline, risks);
    DatabaseRemoval removal = new DatabaseRemoval(coordinator, nodes);
    removal.printWarnings();
    if (!has(Mode.UNDO) && rollout.isInEffect()) {
      coordinator.printNothingToDo("the nodes have the same files, and no edit is left to load");
    } else {
      rollout.reportReloads();
    }
    if (has(Mode.DRY_RUN)) {
      coordinator.print("Dry run: nothing was changed");
      return;
    }
    coordinator.confirm();
    rollOut(rollout, trial, nodes, offline, removal);
  }

  private boolean has(Mode mode) {
    return modes.contains(mode);
  }

  /** With --force, an edit on an outdated node is taken as meant for all nodes. */
  private ClusterNode chooseSource(NewestFiles newest) {
    ClusterNode local = coordinator.local();
    ClusterNode source = newest.findSource();
    if (source.equals(local) || has(Mode.UNDO)) {
      return source;
    }
    if (has(Mode.PROPAGATE)) {
      throw new NodeException(
          NewestFiles.describeOutdated(local, source)
              + "\nnothing was changed; run ha apply on "
              + source.name);
    }
    return has(Mode.FORCE) && NewestFiles.hasEditOnOutdatedFiles(local, source) ? local : source;
  }

  /** An undo ignores an edit of the member list, which it reports as an edit. */
  private List<String> membersOf(ClusterNode source) {
    return source
        .applied
        .filter(_ -> has(Mode.UNDO))
        .map(it -> HaCfText.of(it.files().get(ConfigFiles.HA_CF).text()).members())
        .orElseGet(source::members);
  }

  /** Sets the wanted files, and returns the risks of that choice. */
  private List<String> offerFiles(ClusterNode source, List<ClusterNode> nodes, NewestFiles newest) {
    if (has(Mode.UNDO)) {
      PreviousFiles previous = new PreviousFiles(coordinator, nodes, source);
      previous.offer();
      List<String> risks = new ArrayList<>(previous.findRisks());
      risks.addAll(NewestFiles.findLostChanges(source, nodes));
      return risks;
    }
    List<String> names =
        has(Mode.PROPAGATE)
            ? List.of(ConfigFiles.HA_CF, ConfigFiles.AUTHKEYS)
            : ConfigSource.allNames(source);
    ConfigSource.of(coordinator, source, names).offerToPeers(nodes);
    if (!coordinator.isLocal(source)) {
      newest.requireNoConflictWith(source);
    }
    return new ArrayList<>(NewestFiles.findRisks(source, nodes));
  }

  private void review(
      Rollout rollout,
      ChangeTrial trial,
      List<ClusterNode> nodes,
      OfflineMembers offline,
      List<String> risks) {
    offline.printEditOfOnlyNode();
    rollout.printDifferences();
    if (nodes.stream().allMatch(it -> it.changedFiles().isEmpty())) {
      coordinator.print("No file needs to be copied");
    }
    offline.requireMajority(validate(rollout, nodes, risks));
    risks.addAll(new ChangeReview(coordinator, nodes).run(risks::add));
    if (has(Mode.UNDO)) {
      // An undo is the way out of a bad change, which may be the reason why a check fails.
      trial.run().forEach(it -> coordinator.print("warning: " + it));
    } else {
      risks.addAll(trial.run());
    }
    trial.requireNoAddedDatabase(has(Mode.UNDO));
    coordinator.refuseUnlessForced(risks, has(Mode.FORCE));
    printPlan();
    nodes.stream()
        .filter(it -> it.daemon.isEmpty())
        .forEach(it ->
            coordinator.print(it.name + ": heartbeat is not running, and will not be started"));
  }

  private NodeFiles.Validation validate(
      Rollout rollout, List<ClusterNode> nodes, List<String> risks) {
    boolean propagate = has(Mode.PROPAGATE);
    List<ClusterNode> unconfigured = new ArrayList<>();
    String resources = coordinator.local().presentText(ConfigFiles.HARESOURCES);
    for (ClusterNode node : propagate ? nodes : List.<ClusterNode>of()) {
      if (!node.present.get(ConfigFiles.HARESOURCES).exists() && node.daemon.isEmpty()) {
        unconfigured.add(node);
      } else if (node.daemon.isPresent()
          && !node.presentText(ConfigFiles.HARESOURCES).equals(resources)) {
        risks.add(
            node.name
                + ": haresources differs, and the reload would activate that;"
                + " ha apply copies it too");
      } else if (UnrelatedEdits.hasUnloadedGroups(node)) {
        risks.add(
            node.name
                + ": haresources has an edit that the reload would activate;"
                + " run ha apply instead");
      }
    }
    // ha_propagate also serves new nodes, which get their haresources later.
    unconfigured.forEach(
        it -> it.wanted.put(ConfigFiles.HARESOURCES, NodeFile.of(resources, "rw-r--r--")));
    NodeFiles.Validation verdict = rollout.validate(propagate ? new ArrayList<>() : risks);
    unconfigured.forEach(it -> it.wanted.remove(ConfigFiles.HARESOURCES));
    return verdict;
  }

  /** Without the warnings, which the validation has printed. */
  private void printPlan() {
    ClusterNode node = coordinator.source().orElseThrow();
    if (node.daemon.isEmpty()) {
      return;
    }
    String directory = has(Mode.UNDO) ? node.files.preview(node.wanted) : node.files.directory();
    String plan = node.ha("plan", "--config", directory).text();
    coordinator.print("");
    plan.lines().filter(it -> !node.warnings.contains(it)).forEach(coordinator::print);
    coordinator.print("");
  }

  private void rollOut(
      Rollout rollout,
      ChangeTrial trial,
      List<ClusterNode> nodes,
      OfflineMembers offline,
      DatabaseRemoval removal) {
    List<ClusterNode> running = nodes.stream().filter(it -> it.daemon.isPresent()).toList();
    if (has(Mode.UNDO)) {
      rollout.runAsUndo();
      running.forEach(this::clearFailures);
    } else {
      rollout.run();
    }
    removal.retireRecordsOfStoppedNodes();
    try {
      if (!running.isEmpty()) {
        new Convergence(coordinator, running).awaitAgreementAndPassOf(trial.touchedMonitors());
      }
    } catch (NodeException e) {
      StringJoiner report = new StringJoiner("\n").add(e.getMessage());
      removal.nextSteps().forEach(report::add);
      if (!has(Mode.UNDO) && removal.nextSteps().isEmpty()) {
        report.add(
            "to restore the previous files, run ha apply --undo"
                + (offline.isEmpty() ? "" : " --skip-offline"));
      }
      if (!offline.isEmpty()) {
        report.add(offline.nextStep());
      }
      throw new NodeException(e.kind(), report.toString());
    }
    removal.nextSteps().forEach(it -> coordinator.print("\n" + it));
    if (!offline.isEmpty()) {
      coordinator.print("\n" + offline.nextStep());
    }
  }

  /** The failures that the undone change has caused must not delay the next start. */
  private void clearFailures(ClusterNode node) {
    for (DaemonView.Placed group :
        node.control.status().map(DaemonView::groups).orElse(List.of())) {
      if (group.state() == GroupStatus.FAILED || group.state() == GroupStatus.STOPPED) {
        node.ha("clear", "--", group.name());
      }
    }
  }
}
