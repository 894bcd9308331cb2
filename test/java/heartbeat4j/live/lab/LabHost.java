package heartbeat4j.live.lab;

import heartbeat4j.linux.NetworkNamespace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** One host of a lab: its files, its daemon, its cables and its power. */
public final class LabHost {
  /**
   * heartbeat4j runs at realtime priority 2. Heartbeat 3.0.6 defaults to 1, and its processes that
   * send and receive run one level below its {@code rtprio}.
   */
  private static final String HEARTBEAT3_PRIORITY = "rtprio 3\n";

  private final Lab lab;
  private final String name;
  private final String address;
  private final HostNamespaces namespaces;
  private Program program;
  private List<String> daemon;

  LabHost(Lab lab, Program program, String name, String address) {
    this.lab = lab;
    install(program);
    this.name = name;
    this.address = address;
    this.namespaces = new HostNamespaces(disk());
  }

  public String name() {
    return name;
  }

  public String address() {
    return address;
  }

  public HostNamespaces namespaces() {
    return namespaces;
  }

  // --- files ------------------------------------------------------------------------------

  /** Writes an ha.cf with which the daemons of other labs cannot starve this host's daemon. */
  public void writeHaCf(String text) {
    write(
        "ha.d/ha.cf",
        "rw-r--r--",
        program == Program.HEARTBEAT3 ? text + HEARTBEAT3_PRIORITY : text);
  }

  /** For a host that will change to heartbeat4j, which would otherwise starve other labs. */
  public void useDefaultPriority() {
    write("ha.d/ha.cf", "rw-r--r--", read("ha.d/ha.cf").replace(HEARTBEAT3_PRIORITY, ""));
  }

  /** Writes a file below ha.d, init.d, lib or etc of the host's disk. */
  public void write(String path, String permissions, String text) {
    Path file = resolve(path);
    try {
      Files.createDirectories(file.getParent());
      Files.deleteIfExists(file);
      Files.writeString(file, text);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads a file that {@link #write} could have written. */
  public String read(String path) {
    try {
      return Files.readString(resolve(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void remove(String path) {
    try {
      Files.delete(resolve(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A log below /var/log; empty when it is not there yet. */
  public String log(String file) {
    Path log = disk().resolve("log").resolve(file);
    try {
      return Files.exists(log) ? Files.readString(log, StandardCharsets.ISO_8859_1) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The daemon writes ha-log in the background, so a line may come after its effects. */
  public void awaitLog(String text) {
    lab.await(name + " logs: " + text, () -> log("ha-log").contains(text));
  }

  /** Whether there is such a file on the host's disk. */
  public boolean has(String path) {
    return Files.exists(resolve(path));
  }

  public byte[] bytes(String path) {
    try {
      return Files.readAllBytes(resolve(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes all logs of the host. */
  public void deleteLogs() {
    try (Stream<Path> logs = Files.list(disk().resolve("log"))) {
      for (Path log : logs.toList()) {
        Files.delete(log);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path resolve(String path) {
    return path.startsWith("etc/")
        ? namespaces.etc(path.substring("etc/".length()))
        : disk().resolve(path);
  }

  private Path disk() {
    return lab.directory().resolve(name);
  }

  /** The Heartbeat implementation that is installed on this host. */
  public Program program() {
    return program;
  }

  /** Installs the other program in place; files, identity and running services stay. */
  public final void install(Program other) {
    program = other;
    daemon = List.of(other.daemon(), "-f");
  }

  // --- commands and the daemon --------------------------------------------------------------

  public Shell.Output run(String... command) {
    return namespaces
        .run(lab.hostEnvironment(), command)
        // The script reports that the host is off.
        .orElseGet(() -> lab.script(scriptArguments("run", command)));
  }

  /** Runs one of heartbeat's own commands. */
  public Shell.Output command(String command, String... arguments) {
    List<String> words = new ArrayList<>(List.of(program.command(command)));
    words.addAll(List.of(arguments));
    return run(words.toArray(String[]::new));
  }

  /** Runs a command in the background; its output goes to that file below /var/log. */
  public void runInBackground(String log, String... command) {
    List<String> words =
        new ArrayList<>(List.of("sh", "-c", "exec setsid \"$@\" </dev/null >$0 2>&1 &", file(log)));
    words.addAll(List.of(command));
    run(words.toArray(String[]::new)).mustSucceed();
  }

  /** The log's path in the lab directory, which every host sees; the switch has no /var/log. */
  private String file(String log) {
    try {
      Files.createDirectories(disk().resolve("log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return disk().resolve("log").resolve(log).toString();
  }

  Process background(String... command) {
    try {
      return lab.background(scriptArguments("run", command)).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs test code in the host's network namespace; an exception fails the test. */
  public <T> T inNetwork(Callable<T> code) {
    try {
      return NetworkNamespace.callIn(namespaces.process().orElseThrow(), code);
    } catch (Exception e) {
      throw new AssertionError("in the network of " + name, e);
    }
  }

  private List<String> scriptArguments(String verb, String... arguments) {
    List<String> words = new ArrayList<>(List.of(verb, name));
    words.addAll(List.of(arguments));
    return words;
  }

  public void startDaemon() {
    lab.script(scriptArguments("start", daemon.toArray(String[]::new))).mustSucceed();
  }

  /** Sets the command that {@link #startDaemon} runs. */
  public void setDaemon(List<String> command) {
    daemon = List.copyOf(command);
  }

  public boolean daemonRuns() {
    return namespaces.daemon().isPresent();
  }

  /** Sends SIGTERM to the daemon, as systemctl stop does, without waiting for it to exit. */
  public void endDaemon() {
    String pid =
        namespaces.daemon().orElseThrow(() -> new AssertionError("no daemon runs on " + name));
    run("kill", pid).mustSucceed();
  }

  public void kill() {
    lab.script("kill", name).mustSucceed();
  }

  public void pause() {
    lab.script("pause", name).mustSucceed();
  }

  public void resume() {
    lab.script("resume", name).mustSucceed();
  }

  /** Like {@link #pause}, but with the cgroup freezer. */
  public void freeze() {
    lab.script("freeze", name).mustSucceed();
  }

  public void thaw() {
    lab.script("thaw", name).mustSucceed();
  }

  // --- power and cables ---------------------------------------------------------------------

  public void powerCut() {
    lab.script("power_cut", name).mustSucceed();
  }

  public void powerOn() {
    lab.script("power_on", name).mustSucceed();
    lab.awaitBoot(this);
  }

  /** "on" or "off". */
  public String power() {
    return namespaces.process().isPresent() ? "on" : "off";
  }

  public void cut(String link, String direction) {
    lab.script("cut", name, link, direction).mustSucceed();
  }

  /** Drops all packets in both directions, while the carrier stays up. */
  public void silence(String link) {
    cut(link, "out");
    cut(link, "in");
  }

  public void heal(String link) {
    lab.script("heal", name, link).mustSucceed();
  }

  /** Drops packets to the other host ("out"), from it ("in"), or in both directions ("both"). */
  public void partitionFrom(LabHost other, String direction) {
    lab.script("part", name, other.name(), direction).mustSucceed();
  }

  public void reconnectTo(LabHost other) {
    lab.script("join", name, other.name()).mustSucceed();
  }

  /** Removes the network interface from the running host. */
  public void removeInterface(String link) {
    run("ip", "link", "del", link).mustSucceed();
  }

  /** Recreates the network interface, with its address and its link to the switch. */
  public void restoreInterface(String link) {
    lab.script("card", name, link).mustSucceed();
  }

  /** Gives eth0 an IPv6 address that ends like its IPv4 address, such as 2001:db8::5. */
  public void addIpv6() {
    String last = address.substring(address.lastIndexOf('.') + 1);
    run("ip", "addr", "add", "2001:db8::" + last + "/64", "dev", "eth0", "nodad").mustSucceed();
  }

  // --- what an operator sees ----------------------------------------------------------------

  /** The answer of cl_status rscstatus: none, local, foreign, all or transition. */
  public String rscStatus() {
    return clStatus("rscstatus");
  }

  /** The status that this host reports for the other node, such as active or dead. */
  public String statusOf(LabHost other) {
    return clStatus("nodestatus", other.name);
  }

  private String clStatus(String... query) {
    // Prefer Debian's cl_status: tests poll often, and it costs a hundredth of a JVM start.
    Program implementation = Program.HEARTBEAT3.isInstalled() ? Program.HEARTBEAT3 : program;
    List<String> words = new ArrayList<>(List.of(implementation.command("cl_status")));
    words.addAll(List.of(query));
    return run(words.toArray(String[]::new)).line();
  }

  /** False while the host is off. */
  public boolean holds(String virtualIp) {
    return namespaces
        .runInNetwork(lab.hostEnvironment(), "ip", "-o", "addr", "show", "to", virtualIp)
        .filter(output -> output.exit() == 0 && !output.line().isEmpty())
        .isPresent();
  }

  /** Whether the test service of that name runs here. */
  public boolean serves(String service) {
    return namespaces.has("/run/svc-" + service);
  }

  /**
   * Configures an action of test/lab/Svc. The arguments "p", "start", "exit", "1" make the start of
   * service p fail.
   */
  public void setBehavior(String service, String action, String what, String value) {
    write("ha.d/svc/" + service + "." + action + "." + what, "rw-r--r--", value + "\n");
  }

  public void clearBehavior(String service, String action, String what) {
    remove("ha.d/svc/" + service + "." + action + "." + what);
  }
}
