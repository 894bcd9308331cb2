package heartbeat4j.live.faults;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes the members of a {@link BlackBox} as the manual describes, but in a random order of the
 * hosts and with faults while their files differ.
 */
public final class BlackBoxMembers {
  private static final int FAULTS_PER_CHANGE = 2;

  /** A daemon that takes longer to stop is started after the next fault or the last host. */
  private static final Duration STOP_MAX = Duration.ofSeconds(5);

  /** The problem codes in ha status of a change that has not completed. */
  private static final List<String> OBSTACLES =
      List.of(
          StatusProblem.Code.MEMBERS_DIFFER.id(),
          StatusProblem.Code.REMOVED_NODE_ALIVE.id(),
          StatusProblem.Code.NODE_UNACCOUNTED.id(),
          StatusProblem.Code.OMITTED_BY_PEER.id(),
          StatusProblem.Code.MEMBER_CHANGE_PENDING.id(),
          StatusProblem.Code.PEER_HOLDS_STARTS.id());

  /** How a running daemon gets the edited file. */
  private enum Loading {
    RELOAD,
    /** {@code ha restart} refuses a node list that has not been reloaded. */
    RELOAD_AND_RESTART,
    STOP_AND_START
  }

  private final BlackBox box;
  private final DiskCluster cluster;
  private final Random random;
  private final Consumer<String> journal;
  private List<LabHost> members;
  private Optional<LabHost> witness = Optional.empty();
  private int completed;

  public BlackBoxMembers(BlackBox box, Random random, Consumer<String> journal) {
    this.box = box;
    this.cluster = box.cluster;
    this.random = random;
    this.journal = journal;
    this.members = cluster.members();
  }

  /** Adds the spare host, then removes any member, which becomes the spare host. */
  public void replaceOne() {
    addSpare();
    removeOne();
  }

  /** The number of changes after which all daemons agreed and the disk was written. */
  public int completed() {
    return completed;
  }

  private void addSpare() {
    LabHost spare = pick(without(cluster.lab.hosts(), members));
    members = cluster.lab.hosts();
    if (witness.isEmpty() && random.nextBoolean()) {
      witness = Optional.of(spare);
    }
    record("ADD " + spare.name());
    editAll();
    awaitCompletion(Optional.empty());
  }

  private void removeOne() {
    // Two nodes remain, so that the disk can still move.
    LabHost departing = nodes().size() > 2 ? pick(members) : witness.orElseThrow();
    boolean dies = random.nextBoolean();
    members = without(members, List.of(departing));
    witness = witness.filter(members::contains);
    record("REMOVE " + departing.name() + (dies ? " after a power cut" : " after a shutdown"));
    if (!dies) {
      box.terminate(departing);
      cluster.await(departing.name() + " shuts down", () -> !cluster.daemonRuns(departing));
    }
    cluster.power.exclusively(departing::powerCut);
    cluster.setMembers(members);
    box.prefer(nodes().getFirst());
    editAll();
    awaitCompletion(Optional.of(departing));
  }

  /** Each fault begins after some hosts have the new file, and before the last one has it. */
  private void editAll() {
    List<LabHost> order = new ArrayList<>(members);
    Collections.shuffle(order, random);
    List<DiskFault> faults = DiskFault.series(random.nextLong(), members.size(), FAULTS_PER_CHANGE);
    List<Integer> positions = random.ints(faults.size(), 1, order.size()).boxed().toList();
    for (int next = 0; next < order.size(); next++) {
      LabHost host = order.get(next);
      Loading loading = pick(List.of(Loading.values()));
      boolean duringLastFault = random.nextBoolean() && positions.contains(next);
      Runnable edit = () -> edit(host, loading);
      for (int i = 0; i < faults.size(); i++) {
        if (positions.get(i) == next) {
          boolean overlaps = duringLastFault && i == positions.lastIndexOf(next);
          box.disturb(faults.get(i), overlaps ? edit : () -> {});
          cluster.reviveMembers();
        }
      }
      if (!duringLastFault) {
        edit.run();
      }
    }
  }

  /** A daemon that refuses or hangs is reloaded again in {@link #awaitCompletion}. */
  private void edit(LabHost host, Loading loading) {
    String config =
        host.read("ha.d/ha.cf")
            .replaceFirst("(?m)^witness .*\n", "")
            .replaceFirst("(?m)^node .*", directives("\n"));
    host.write("ha.d/ha.cf", "rw-r--r--", config);
    box.updateFiles(host);
    if (!cluster.members().contains(host)) {
      journal.accept("    " + host.name() + " starts with the new file");
      cluster.setMembers(members);
      cluster.revive(host);
      return;
    }
    journal.accept("    " + host.name() + " gets the new file: " + loading);
    if (box.isHung(host)) {
      return;
    }
    switch (loading) {
      case RELOAD -> box.logIfFailed(host.command("ha", "reload"));
      case RELOAD_AND_RESTART -> {
        box.logIfFailed(host.command("ha", "reload"));
        box.restart(host);
      }
      case STOP_AND_START -> {
        box.terminate(host);
        box.hold(STOP_MAX, () -> !cluster.daemonRuns(host));
        cluster.revive(host);
      }
    }
  }

  private void awaitCompletion(Optional<LabHost> removed) {
    cluster.await(
        "all daemons have agreed on " + directives(", "),
        () -> {
          cluster.reviveMembers();
          // Every host gets its remedy in each round, also if an earlier one is behind.
          List<Boolean> done = members.stream().map(it -> advance(it, removed)).toList();
          return !done.contains(false);
        });
    box.clearFailures();
    cluster.start();
    completed++;
  }

  /** Returns whether the change is complete on that host; otherwise applies the remedy. */
  private boolean advance(LabHost host, Optional<LabHost> removed) {
    Shell.Output listed = host.command("cl_status", "listnodes");
    if (listed.exit() != 0) {
      return false;
    }
    if (!listed.text().lines().collect(Collectors.toSet()).equals(Set.copyOf(names(members)))) {
      box.logIfFailed(host.command("ha", "reload"));
      return false;
    }
    String status = host.command("ha", "status", "--json").text();
    if (removed.isPresent() && status.contains(StatusProblem.Code.NODE_UNACCOUNTED.id())) {
      journal.accept("    " + host.name() + " is told that the removed node is off");
      box.logIfFailed(host.command("ha", "fence-confirm", removed.get().name()));
    }
    return status.contains("\"problems\"") && OBSTACLES.stream().noneMatch(status::contains);
  }

  private String directives(String separator) {
    return Stream.concat(
            Stream.of("node " + String.join(" ", names(nodes()))),
            witness.map(host -> "witness " + host.name()).stream())
        .collect(Collectors.joining(separator));
  }

  private List<LabHost> nodes() {
    return without(members, witness.stream().toList());
  }

  private void record(String change) {
    journal.accept("%tT %s: %s".formatted(System.currentTimeMillis(), change, directives(", ")));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static List<LabHost> without(List<LabHost> hosts, List<LabHost> excluded) {
    return hosts.stream().filter(host -> !excluded.contains(host)).toList();
  }

  private static List<String> names(List<LabHost> hosts) {
    return hosts.stream().map(LabHost::name).toList();
  }
}
