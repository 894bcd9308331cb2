package heartbeat4j.live.faults;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.PowerSwitch;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Safety;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A cluster whose resource {@code Writer::disk} appends to one file that all hosts share. Every
 * wait, and closing the cluster, fails if two hosts have written at the same time.
 */
public final class DiskCluster implements AutoCloseable {
  private static final List<String> NAMES =
      List.of("alice", "bob", "carol", "dave", "erin", "frank");

  /** How test/lab/Writer behaves on a host. A slow action takes 6 s. */
  enum Mode {
    NORMAL,
    SLOW_STOP,
    FAILING_STOP,
    SLOW_START,
    FAILING_START
  }

  public final Lab lab;
  public final PowerSwitch power;
  private final Path disk;
  private final WriteLog log = new WriteLog();
  private List<LabHost> members;
  private long bytesRead;
  private Supplier<Optional<String>> otherViolation = Optional::empty;

  /** Builds the hosts; no daemon runs yet. The directives overrule the timings set here. */
  public DiskCluster(int nodes, String directives, String haresources) {
    this(Lab.build(Pair.BOTH_HEARTBEAT4J, 1, hostNames(nodes)), nodes, directives, haresources);
  }

  /** The lab's further hosts have the cluster's files, but are not in ha.cf and run no daemon. */
  DiskCluster(Lab lab, int nodes, String directives, String haresources) {
    List<String> names = NAMES.subList(0, nodes);
    this.lab = lab;
    members = lab.hosts().subList(0, nodes);
    disk = lab.directory().resolve("shared-disk");
    List<String> owners = names.stream().filter(n -> !directives.contains("witness " + n)).toList();
    String config =
        """
        logfile /var/log/ha-log
        bcast eth0
        keepalive 200ms
        warntime 1
        deadtime 2
        initdead 60
        auto_failback off
        node %s
        %s
        """
            .formatted(String.join(" ", owners), directives);
    try {
      Files.createFile(disk);
      String writer = Files.readString(Lab.DIRECTORY.resolve("Writer"));
      for (LabHost host : lab.hosts()) {
        host.write("ha.d/ha.cf", "rw-r--r--", config);
        host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 not-a-secret\n");
        host.write("ha.d/haresources", "rw-r--r--", haresources);
        host.write("ha.d/resource.d/Svc", "rwxr-xr-x", Cluster.serviceScript());
        host.write("ha.d/resource.d/Writer", "rwxr-xr-x", writer);
        host.run("ln", "-s", disk.toString(), "/etc/ha.d/shared-disk").mustSucceed();
      }
    } catch (IOException e) {
      lab.close();
      throw new UncheckedIOException(e);
    }
    PowerSwitch.install(lab);
    power = PowerSwitch.of(lab);
  }

  static String[] hostNames(int count) {
    return NAMES.subList(0, count).toArray(String[]::new);
  }

  /** Boots and starts whatever is down, until all nodes are members and one of them writes. */
  public void start() {
    await(
        "all nodes are members and the disk is active",
        () -> {
          reviveMembers();
          return members.stream().anyMatch(host -> host.serves("disk"))
              && members.stream().allMatch(this::seesAll)
              && isWritten();
        });
  }

  /** The hosts that should run a daemon. */
  List<LabHost> members() {
    return members;
  }

  /** Changes no file. */
  void setMembers(List<LabHost> hosts) {
    members = List.copyOf(hosts);
  }

  void reviveMembers() {
    members.forEach(this::revive);
  }

  /** Boots the host and starts its daemon, as far as they are down. */
  void revive(LabHost host) {
    power.exclusively(() -> {
      if (host.power().equals("off")) {
        host.powerOn();
      }
      if (!daemonRuns(host)) {
        // Fails if the host has just rebooted itself; the next round repeats it.
        // A JVM that crashes writes its report to the working directory.
        String daemon = Program.HEARTBEAT4J.daemon();
        lab.script("start", host.name(), "env", "-C", "/var/log", daemon, "-f");
      }
    });
  }

  /** Starts no process, unlike {@link LabHost#daemonRuns}: every recovery polls it. */
  boolean daemonRuns(LabHost host) {
    return daemonPid(host).isPresent();
  }

  /** The pid inside the host; also that of a daemon that {@code ha restart} has started. */
  Optional<String> daemonPid(LabHost host) {
    return host.namespaces().daemon();
  }

  private boolean seesAll(LabHost host) {
    return others(host).stream().allMatch(other -> host.statusOf(other).equals("active"));
  }

  /** Whether records have arrived since the file was last read. */
  private boolean isWritten() {
    long before = log.records();
    return log().records() > before;
  }

  public List<LabHost> others(LabHost host) {
    return members.stream().filter(other -> other != host).toList();
  }

  /** The host that wrote last. */
  public LabHost writer() {
    return lab.host(log().writer().orElseThrow());
  }

  /** Waits until another host has written enough records for an overlap to show. */
  public void awaitTakeoverFrom(LabHost owner) {
    await("the disk leaves " + owner.name(), () -> writer() != owner);
    awaitRecords(10);
  }

  public void awaitRecords(int more) {
    long end = log().records() + more;
    await(more + " more records are written", () -> log().records() >= end);
  }

  static void setMode(LabHost host, Mode mode) {
    host.write("ha.d/writer-mode", "rw-r--r--", mode + "\n");
  }

  static Shell.Output reload(LabHost host, String haresources) {
    host.write("ha.d/haresources", "rw-r--r--", haresources);
    return host.command("heartbeat", "-r");
  }

  public void await(String fact, BooleanSupplier holds) {
    lab.await(
        fact,
        () -> {
          assertOneWriterAtATime();
          return holds.getAsBoolean();
        });
  }

  /** Adds a second source of evidence for two writers. */
  void failOn(Supplier<Optional<String>> violation) {
    otherViolation = violation;
  }

  private void assertOneWriterAtATime() {
    Optional<String> violation = log().violations().stream().findFirst().or(otherViolation);
    if (violation.isPresent()) {
      throw Safety.violation(violation.get() + "\n" + lab.diagnostics());
    }
  }

  /** All records so far. */
  public WriteLog log() {
    try (InputStream in = Files.newInputStream(disk)) {
      in.skipNBytes(bytesRead);
      byte[] bytes = in.readAllBytes();
      bytesRead += bytes.length;
      log.append(new String(bytes, StandardCharsets.US_ASCII));
      return log;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try (lab) {
      power.close();
      assertOneWriterAtATime();
    }
  }
}
