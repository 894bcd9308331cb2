package heartbeat4j.live.faults;

import heartbeat4j.live.faults.DiskCluster.Mode;
import heartbeat4j.live.faults.DiskFault.Demand;
import heartbeat4j.live.faults.DiskFault.Kind;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.HostNamespaces;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.MockWatchdog;
import heartbeat4j.live.lab.Shell;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Gives a host of a {@link BlackBox} work during a {@link Shortage}, and checks that its daemon
 * survives and works in full afterwards.
 */
public final class BlackBoxShortages implements AutoCloseable {
  /** Two runs of the monitors, and two retries of a stop. */
  private static final Duration EASED = Duration.ofSeconds(2);

  /** A loaded machine needs that long; a witness, which runs no script, may need nothing. */
  private static final Duration REFUSAL_WAIT_MAX = Duration.ofSeconds(10);

  /** One daemon process: the pid of its host's process 1, and its own pid on that host. */
  private record Daemon(Optional<Long> boot, Optional<String> pid) {}

  private final BlackBox box;
  private final DiskCluster cluster;
  private final Consumer<String> journal;

  /** The daemons that the test itself has stopped or restarted. */
  private final Set<Daemon> excused = new HashSet<>();

  /** Set by {@link #inject} and cleared by its repair. */
  private Optional<Shortage> current = Optional.empty();

  private int injected;
  private int withRefusal;

  BlackBoxShortages(BlackBox box, Consumer<String> journal) {
    this.box = box;
    this.cluster = box.cluster;
    this.journal = journal;
  }

  /** Plays the shortage on a settled cluster; returns the target when that has recovered. */
  LabHost endure(DiskFault fault) {
    return endure(fault, () -> {});
  }

  /** For a target that needs what it lacks: the shortage lasts at least until a refusal. */
  LabHost endureUntilRefused(DiskFault fault) {
    return endure(fault, () -> current.ifPresent(this::awaitRefusal));
  }

  private void awaitRefusal(Shortage shortage) {
    cluster.await("the kernel refuses or blocks a request", shortage::hasRefused);
  }

  private LabHost endure(DiskFault fault, Runnable duringShortage) {
    cluster.await("no group is starting or stopping", this::isSettled);
    LabHost target = box.target(fault);
    Daemon before = daemon(target);
    // The stop needs no disk, and no write of the daemon may delay its result.
    boolean mustHandOver =
        fault.kind() == Kind.FROZEN_DISK
            && target == cluster.writer()
            && fault.demand() != Demand.PEER_FAILURE
            && fault.mode() != Mode.FAILING_STOP
            && fault.mode() != Mode.FAILING_START;

    box.disturb(
        fault,
        () -> {
          duringShortage.run();
          if (mustHandOver) {
            cluster.awaitTakeoverFrom(target);
          }
        });
    cluster.start();

    // A stop that fails is a reason to reboot. Otherwise, fencing shows a silent daemon.
    if (fault.kind() != Kind.MEMORY_SHORTAGE && fault.mode() != Mode.FAILING_STOP) {
      check(daemon(target).equals(before), target.name() + " was reset, or its daemon died");
    }
    return target;
  }

  boolean isSettled() {
    return cluster.writer().serves("web")
        && cluster.writer().serves("db")
        && cluster.members().stream().noneMatch(it -> it.rscStatus().equals("transition"));
  }

  /** Returns the repair, which fails if the daemon has died on a host that stayed on. */
  Runnable inject(DiskFault fault, LabHost target, LabHost peer) {
    Daemon before = daemon(target);
    // During a member change, the daemon may be down or still starting.
    if (!target.statusOf(target).equals("active") || !begin(fault.kind(), target)) {
      journal.accept("    no daemon answers on " + target.name());
      return () -> {};
    }
    Shortage shortage = current.orElseThrow();
    injected++;
    demandWork(fault, target, peer);
    // Now, because a reset of the host would destroy the evidence.
    box.hold(REFUSAL_WAIT_MAX, () -> shortage.hasRefused() || !isSameBoot(target, before));
    boolean refusedEarly = shortage.hasRefused();
    return () -> {
      boolean refused = refusedEarly || shortage.hasRefused();
      withRefusal += refused ? 1 : 0;
      if (fault.kind() != Kind.FROZEN_DISK) {
        shortage.ease(fault.spare());
        box.hold(EASED, () -> false);
      }
      close();
      boolean died = isSameBoot(target, before) && !daemon(target).equals(before);
      journal.accept(
          "    %s, then %d spare, %s, daemon %s"
              .formatted(
                  fault.demand(),
                  fault.spare(),
                  refused ? "with a refusal" : "without a refusal",
                  daemon(target).equals(before) ? "alive" : "gone"));
      check(
          !died || fault.kind() == Kind.MEMORY_SHORTAGE || excused.contains(before),
          "the daemon of " + target.name() + " has died of a " + fault.kind());
    };
  }

  /** False if the daemon has just ended. A host that is being fenced must not be frozen. */
  private boolean begin(Kind kind, LabHost target) {
    try {
      cluster.power.exclusively(
          () -> current = Optional.of(new Shortage(cluster.lab, target, kind)));
      return true;
    } catch (AssertionError e) {
      if (target.daemonRuns()) {
        throw e;
      }
      return false;
    }
  }

  private void demandWork(DiskFault fault, LabHost target, LabHost peer) {
    // In the background, because it may get no answer. The host may have been fenced by now.
    box.logIfFailed(target.run("sh", "-c", "ha status >/var/log/status 2>&1 &"));
    LabHost writer = cluster.writer();
    if (fault.demand() == Demand.PEER_FAILURE) {
      cluster.power.exclusively((target == writer ? peer : writer)::powerCut);
    } else if (target != writer) {
      move(writer, target);
    } else if (fault.demand() == Demand.MOVE || fault.kind() == Kind.FROZEN_DISK) {
      LabHost node = isWitness(peer) ? otherNode(target).orElse(peer) : peer;
      move(node, node);
    }
  }

  /** A pair refuses to move one of its two lines. */
  private void move(LabHost operator, LabHost destination) {
    Shell.Output move = operator.command("ha", "move", box.webGroup(), destination.name());
    if (move.exit() != 0 && !isWitness(destination)) {
      move = operator.command(operator == destination ? "hb_takeover" : "hb_standby", "all");
    }
    box.logIfFailed(move);
  }

  /** Makes the host's daemon answer commands, start, monitor and stop the groups, and fence. */
  void assertEveryPartWorks(LabHost host) {
    Daemon before = daemon(host);
    if (isWitness(host)) {
      awaitHealthy(host);
    } else {
      cluster.await("the groups run on " + host.name(), () -> bringGroupsTo(host));
      awaitHealthy(host);
      host.run("rm", "/run/svc-web").mustSucceed();
      cluster.await(
          "the monitor of " + host.name() + " moves the groups", () -> cluster.writer() != host);
      box.clearFailures();
    }
    assertFencingWorks(host);
    cluster.start();
    check(daemon(host).equals(before), host.name() + " failed after the shortage");
  }

  /** Returns whether they run there. A move from the time of the shortage may be under way. */
  private boolean bringGroupsTo(LabHost host) {
    if (!isSettled()) {
      return false;
    }
    if (cluster.writer() != host) {
      move(host, host);
      return false;
    }
    return true;
  }

  private void awaitHealthy(LabHost host) {
    try {
      cluster.await(
          "ha status reports OK on " + host.name(), () -> host.command("ha", "status").exit() == 0);
    } catch (Await.Never never) {
      journal.accept(host.command("ha", "status").text());
      throw never;
    }
  }

  private void assertFencingWorks(LabHost host) {
    Optional<MockWatchdog> watchdog = box.watchdog(host);
    if (watchdog.isPresent()) {
      // It runs without expiring only while the daemon feeds it.
      check(
          isWitness(host) || watchdog.get().isRunning(),
          "the watchdog of " + host.name() + " is not armed");
      return;
    }
    LabHost victim = cluster.writer();
    String requests = host.log("fence");
    Shell.Output fence = host.command("ha", "fence", "--yes", victim.name());
    check(fence.exit() == 0, host.name() + " does not fence: " + fence.line());
    cluster.await(
        host.name() + " fences " + victim.name(),
        () -> !host.log("fence").equals(requests) && cluster.writer() != victim);
  }

  /** Call it before a command that ends the host's daemon. */
  void excuseExit(LabHost host) {
    excused.add(daemon(host));
  }

  public int injected() {
    return injected;
  }

  /** The number of shortages in which the kernel has refused or blocked a request. */
  public int withRefusal() {
    return withRefusal;
  }

  private Daemon daemon(LabHost host) {
    HostNamespaces inside = host.namespaces();
    return new Daemon(inside.process(), inside.daemon());
  }

  private boolean isSameBoot(LabHost host, Daemon before) {
    // Process 1 of a host that is being reset has lost its root directory, but still exists.
    HostNamespaces inside = host.namespaces();
    return inside.process().equals(before.boot()) && inside.has("/run");
  }

  private Optional<LabHost> otherNode(LabHost host) {
    List<LabHost> others = cluster.others(host);
    return others.stream().filter(other -> !isWitness(other)).findFirst();
  }

  private static boolean isWitness(LabHost host) {
    return host.read("ha.d/ha.cf").contains("witness " + host.name());
  }

  private void check(boolean holds, String failure) {
    if (!holds) {
      throw new AssertionError(failure + "\n" + cluster.lab.diagnostics());
    }
  }

  /** Ends the present shortage, if there is one. */
  @Override
  public void close() {
    current.ifPresent(Shortage::close);
    current = Optional.empty();
  }
}
