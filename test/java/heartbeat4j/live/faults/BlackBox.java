package heartbeat4j.live.faults;

import heartbeat4j.live.faults.DiskCluster.Mode;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.MockWatchdog;
import heartbeat4j.live.lab.PowerSwitch;
import heartbeat4j.live.lab.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Injects faults into a {@link DiskCluster} and repairs them, without predicting any owner. */
public final class BlackBox implements AutoCloseable {
  private static final String FENCED = PowerSwitch.LINE + "\nfence_delay 1";
  private static final String DIRECTIVES =
      """
      monitor Svc::web interval=1s timeout=20s fall=1 restart=0
      monitor 198.51.100.100/24/eth0 interval=1s timeout=20s fall=1
      debugfile /var/log/ha-debug
      flap_damping off
      env STOPRETRYMAX=2
      """;

  /** How long a fault outlasts a takeover: ten records of an old owner that still writes. */
  private static final Duration AFTER_TAKEOVER = Duration.ofMillis(500);

  /** The configurations that guarantee a single writer. */
  public enum Setup {
    FENCED_PAIR(2, FENCED, 0),
    FENCED_THREE(3, FENCED, 0),
    FENCED_FIVE(5, FENCED, 0),
    WATCHDOG_THREE(3, MockWatchdog.LINES, 3);

    public final int nodes;
    private final String directives;

    /** Added to the length of each fault where a takeover takes longer. */
    private final int extraSeconds;

    Setup(int nodes, String directives, int extraSeconds) {
      this.nodes = nodes;
      this.directives = directives;
      this.extraSeconds = extraSeconds;
    }
  }

  public final DiskCluster cluster;
  private final Lab lab;
  private final Consumer<String> journal;
  private final Setup setup;
  private final List<MockWatchdog> watchdogs = new ArrayList<>();
  public final BlackBoxShortages shortages;
  public final BlackBoxFileSystem fileSystem;
  private int revision;
  private String preferred = "alice";

  /** Set by a {@code DAEMON_HANG} and cleared by its repair. */
  private Optional<LabHost> hung = Optional.empty();

  public BlackBox(Setup setup, Consumer<String> journal) {
    this.journal = journal;
    // One spare host, for the member changes.
    lab = Lab.withOwnDisks(DiskCluster.hostNames(setup.nodes + 1));
    cluster = new DiskCluster(lab, setup.nodes, DIRECTIVES + setup.directives, haresources());
    this.setup = setup;
    shortages = new BlackBoxShortages(this, journal);
    fileSystem = new BlackBoxFileSystem(this, journal);
    lab.hosts().forEach(this::prepare);
  }

  private void prepare(LabHost host) {
    // As init scripts do. The daemon copies the output to the debugfile.
    host.setBehavior("web", "start", "errors", "Starting web");
    host.setBehavior("web", "stop", "errors", "Stopping web");
    if (setup.directives.contains(MockWatchdog.DEVICE)) {
      watchdogs.add(MockWatchdog.install(lab, host, this::reset));
    }
  }

  /** Empty in a setup with a fencing device. */
  Optional<MockWatchdog> watchdog(LabHost host) {
    return watchdogs.stream().skip(lab.hosts().indexOf(host)).findFirst();
  }

  private void reset(LabHost host) {
    fileSystem.disk.resetHost(host);
    journal.accept("    the watchdog resets " + host.name());
  }

  /** The second line has no address, whose conflict detection would protect the disk. */
  private String haresources() {
    return """
    %1$s %2$s %4$s Writer::disk Svc::db
    %1$s %3$s %4$s Writer::disk Svc::web
    """
        .formatted(preferred, dbGroup(), webGroup(), SharedDisk.RESOURCE);
  }

  /** Sets the node that haresources names, from the next {@link #updateFiles} on. */
  void prefer(LabHost node) {
    preferred = node.name();
  }

  private String dbGroup() {
    return "198.51.100." + (100 + revision % 2) + "/24/eth0";
  }

  String webGroup() {
    return "Svc::front" + revision % 2;
  }

  /** Returns when the cluster has recovered from the fault. */
  public void play(DiskFault fault) {
    if (fault.kind().isShortage()) {
      shortages.assertEveryPartWorks(shortages.endure(fault));
    } else {
      disturb(fault, () -> {});
      cluster.start();
    }
    fileSystem.awaitNewFile();
  }

  LabHost target(DiskFault fault) {
    List<LabHost> hosts = cluster.members();
    // During a member change, the last writer may have left and a new host may be missing.
    int first = Math.max(0, hosts.indexOf(cluster.writer()));
    int offset = fault.kind().holdsFileSystem() ? 0 : fault.target();
    return hosts.get((first + offset) % hosts.size());
  }

  /** Injects the fault, runs the action before the repair, and waits for no recovery. */
  void disturb(DiskFault fault, Runnable duringFault) {
    List<LabHost> hosts = cluster.members();
    LabHost writer = cluster.writer();
    LabHost target = target(fault);
    LabHost peer = cluster.others(target).get(fault.peer() % (hosts.size() - 1));
    Duration length = fault.length().plusSeconds(setup.extraSeconds);
    journal.accept(
        "%tT %s of %s, scripts %s, peer %s, writer %s, up to %d ms"
            .formatted(
                System.currentTimeMillis(),
                fault.kind(),
                target.name(),
                fault.mode(),
                peer.name(),
                writer.name(),
                length.toMillis()));

    hosts.forEach(host -> DiskCluster.setMode(host, fault.mode()));
    Runnable repair = inject(fault, target, peer);
    duringFault.run();
    hold(length, () -> cluster.writer() != writer);
    hold(AFTER_TAKEOVER, () -> false);

    hosts.forEach(host -> DiskCluster.setMode(host, Mode.NORMAL));
    repair.run();
    clearFailures();
  }

  /** As an operator does after a repair; a node that is down has nothing to clear. */
  void clearFailures() {
    for (LabHost host : cluster.members()) {
      if (cluster.daemonRuns(host)) {
        host.command("ha", "clear", dbGroup());
        host.command("ha", "clear", webGroup());
      }
    }
  }

  /** Returns the repair. Hosts and daemons that are down are restarted in any case. */
  private Runnable inject(DiskFault fault, LabHost target, LabHost peer) {
    List<LabHost> others = cluster.others(target);
    return switch (fault.kind()) {
      case POWER_CUT -> {
        cluster.power.exclusively(target::powerCut);
        yield () -> {};
      }
      case DAEMON_KILL -> {
        signal("kill", target);
        yield () -> {};
      }
      case DAEMON_HANG -> {
        signal("pause", target);
        hung = Optional.of(target);
        yield () -> {
          signal("resume", target);
          hung = Optional.empty();
        };
      }
      case FULL_CUT -> cut(target, others, "both");
      case INBOUND_CUT -> cut(target, others, "in");
      case OUTBOUND_CUT -> cut(target, others, "out");
      case PARTIAL_CUT ->
          cut(target, others.stream().filter(h -> h != peer || others.size() == 1).toList(), "out");
      case SERVICE_DEATH -> killService(target);
      case RELOAD -> {
        renameGroups(others);
        yield () -> reload(target);
      }
      case RELOAD_AND_KILL -> {
        renameGroups(others);
        signal("kill", target);
        yield () -> updateFiles(target);
      }
      case MOVE -> {
        move(target, peer);
        yield () -> {};
      }
      case FROZEN_FILE_SYSTEM, MOUNT_NAMESPACE -> fileSystem.inject(fault, target, peer);
      case TASK_SHORTAGE, DESCRIPTOR_SHORTAGE, MEMORY_SHORTAGE, FROZEN_DISK ->
          shortages.inject(fault, target, peer);
    };
  }

  /** Returns the repair; until then, the service does not start on that host. */
  Runnable killService(LabHost host) {
    host.setBehavior("web", "start", "exit", "1");
    logIfFailed(host.run("rm", "-f", "/run/svc-web"));
    return () -> host.clearBehavior("web", "start", "exit");
  }

  void move(LabHost from, LabHost to) {
    Shell.Output move = from.command("ha", "move", webGroup(), to.name());
    logIfFailed(move);
    if (move.exit() != 0) {
      logIfFailed(from.command("hb_standby", "all"));
    }
  }

  /** The cluster may have fenced the host already. */
  private void signal(String command, LabHost host) {
    Shell.Output output = lab.script(command, host.name());
    if (output.exit() != 0 && cluster.daemonRuns(host)) {
      output.mustSucceed();
    }
    logIfFailed(output);
  }

  /** A command on that host would wait for its timeout. */
  boolean isHung(LabHost host) {
    return hung.equals(Optional.of(host));
  }

  /** Begins a clean shutdown of the daemon, if one runs. */
  void terminate(LabHost host) {
    shortages.excuseExit(host);
    cluster.daemonPid(host).ifPresent(pid -> logIfFailed(host.run("kill", pid)));
  }

  void restart(LabHost host) {
    shortages.excuseExit(host);
    logIfFailed(host.command("ha", "restart"));
  }

  private static Runnable cut(LabHost target, List<LabHost> from, String direction) {
    from.forEach(other -> target.partitionFrom(other, direction));
    return () -> from.forEach(target::reconnectTo);
  }

  private void renameGroups(List<LabHost> hosts) {
    revision++;
    hosts.forEach(this::reload);
  }

  private void reload(LabHost host) {
    updateFiles(host);
    logIfFailed(host.command("heartbeat", "-r"));
  }

  /** Writes the present names of the groups and their preferred node. */
  void updateFiles(LabHost host) {
    String config = host.read("ha.d/ha.cf").replaceFirst("\\S+/24/eth0", dbGroup());
    host.write("ha.d/ha.cf", "rw-r--r--", config);
    host.write("ha.d/haresources", "rw-r--r--", haresources());
  }

  /** A node may refuse a command, or be down. */
  void logIfFailed(Shell.Output output) {
    if (output.exit() != 0) {
      journal.accept("    exit " + output.exit() + ": " + output.line());
    }
  }

  void hold(Duration length, BooleanSupplier endsEarly) {
    long end = System.nanoTime() + length.toNanos();
    cluster.await("the fault ends", () -> System.nanoTime() - end >= 0 || endsEarly.getAsBoolean());
  }

  @Override
  public void close() {
    // The watchdogs guard until the last record is checked.
    try (cluster;
        fileSystem) {
      shortages.close();
    } finally {
      watchdogs.forEach(MockWatchdog::close);
    }
  }
}
