package heartbeat4j.live.lab;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A cluster of hosts in namespaces, made by test/lab/hosts.sh; closing removes it. */
public final class Lab implements AutoCloseable {
  public static final Path DIRECTORY = Path.of("test/lab").toAbsolutePath();

  /** The address of the switch, which is both the client and the hosts' router. */
  public static final String ROUTER = "198.51.100.254";

  /** Not in the build directory, whose path may be long; labs are short-lived. */
  private static final Path ROOT =
      Path.of(System.getProperty("java.io.tmpdir"), "heartbeat-live-tests");

  private static final String SCRIPT = DIRECTORY.resolve("hosts.sh").toString();
  private static final String LAZY_JIT = "HEARTBEAT_LAZY_JIT";
  private static final Pattern NAME = Pattern.compile("it(\\d{1,9})-\\d+");
  private static final AtomicBoolean SWEPT = new AtomicBoolean();
  private static final AtomicInteger COUNT = new AtomicInteger();

  private final Pair pair;
  private final Map<String, String> environment = new HashMap<>();
  private final List<LabHost> hosts = new ArrayList<>();
  private final Path directory;
  private final Thread cleaner = new Thread(this::remove, "lab cleaner");

  private Lab(Pair pair, int links, Map<String, String> options) {
    String name = "it" + ProcessHandle.current().pid() + "-" + COUNT.incrementAndGet();
    this.pair = pair;
    this.directory = ROOT.resolve(name);
    environment.put("LAB", name);
    environment.put("LAB_ROOT", ROOT.toString());
    environment.put("LAB_LINKS", Integer.toString(links));
    environment.put("LAB_INIT", "");
    environment.put("LAB_SYSTEM", "");
    environment.put("LAB_IMAGE", "");
    environment.put("LAB_DISK", "");
    environment.put("LAB_SHARED_DISK", "");
    environment.put("LAB_PACKAGES", "heartbeat resource-agents cluster-glue nginx-common");
    environment.put("LAB_ETC", pair.etc().toString());
    environment.put("LAB_PATH", pair.commands().toString());
    environment.put(LAZY_JIT, System.getenv().getOrDefault(LAZY_JIT, ""));
    environment.putAll(options);
  }

  /** Removes the labs of killed test runs; a lab's name contains the pid of its run. */
  private static void removeStaleLabs() {
    String[] names = ROOT.toFile().list();
    for (String name : names == null ? new String[0] : names) {
      Matcher left = NAME.matcher(name);
      if (left.matches() && ProcessHandle.of(Long.parseLong(left.group(1))).isEmpty()) {
        Shell.run(Map.of("LAB", name, "LAB_ROOT", ROOT.toString()), commandLine(List.of("down")))
            .mustSucceed();
      }
    }
  }

  /** Fails, with the reason, where {@link #withOwnDisks} or a {@code Shortage} is not possible. */
  public static Shell.Output checkOwnDisks() {
    Shell.Output shortages = Shell.run(commandLine(List.of("check_shortages")));
    return shortages.exit() != 0 ? shortages : Shell.run(commandLine(List.of("check_shared_disk")));
  }

  public static Lab up(Pair pair, int links, String... names) {
    LabCondition.need(pair);
    return build(pair, links, names);
  }

  /** Like {@link #up}, with systemd as process 1 of each host. */
  public static Lab withSystemd(Pair pair, String... names) {
    return withSystemd(pair, Map.of("LAB_INIT", "systemd"), names);
  }

  private static Lab withSystemd(Pair pair, Map<String, String> options, String... names) {
    LabCondition.need(pair);
    LabCondition.need("systemctl", "systemd");
    Lab lab = build(pair, 1, options, names);
    try {
      lab.hosts.forEach(lab::awaitBoot);
      return lab;
    } catch (Throwable e) {
      lab.close();
      throw e;
    }
  }

  /** hosts.sh returns before a host's systemd accepts commands. */
  void awaitBoot(LabHost host) {
    if ("systemd".equals(environment.get("LAB_INIT"))) {
      await(
          "systemd is up on " + host.name(),
          () -> host.run("systemctl", "is-system-running").line().equals("running"));
    }
  }

  /** Like {@link #withSystemd}, with a private overlay of the root file system on each host. */
  public static Lab withOwnSystem(Pair pair, String... names) {
    return withSystemd(pair, Map.of("LAB_INIT", "systemd", "LAB_SYSTEM", "own"), names);
  }

  /** As {@link #withOwnSystem}, with the JVM options of production: no lazy JIT compilation. */
  public static Lab withProductionJvm(Pair pair, String... names) {
    return withSystemd(
        pair, Map.of("LAB_INIT", "systemd", "LAB_SYSTEM", "own", LAZY_JIT, ""), names);
  }

  /** Hosts that boot the Debian system in that archive, and share the disk /dev/sdb1. */
  public static Lab withImage(Path archive, String... names) {
    return withSystemd(
        Pair.BOTH_HEARTBEAT4J,
        Map.of(
            "LAB_INIT",
            "systemd",
            "LAB_IMAGE",
            archive.toAbsolutePath().toString(),
            "LAB_JAVA",
            System.getProperty("java.home"),
            "LAB_SHARED_DISK",
            "on"),
        names);
  }

  /** Like {@link #up}, but without JUnit assumptions, for use outside a test. */
  public static Lab build(Pair pair, int links, String... names) {
    return build(pair, links, Map.of(), names);
  }

  /** Like {@link #build}, with a {@code SharedDisk}, and local disks that a shortage can freeze. */
  public static Lab withOwnDisks(String... names) {
    return build(
        Pair.BOTH_HEARTBEAT4J, 1, Map.of("LAB_DISK", "own", "LAB_SHARED_DISK", "on"), names);
  }

  private static Lab build(Pair pair, int links, Map<String, String> options, String... names) {
    if (SWEPT.compareAndSet(false, true)) {
      removeStaleLabs();
    }
    Lab lab = new Lab(pair, links, options);
    // Ctrl-C must not leave hosts behind.
    Runtime.getRuntime().addShutdownHook(lab.cleaner);
    List<String> command = new ArrayList<>(List.of("up"));
    command.addAll(List.of(names));
    lab.script(command).mustSucceed();
    for (int i = 0; i < names.length; i++) {
      lab.hosts.add(new LabHost(lab, pair.of(i), names[i], "198.51.100." + (5 + i)));
    }
    return lab;
  }

  public Pair pair() {
    return pair;
  }

  public List<LabHost> hosts() {
    return List.copyOf(hosts);
  }

  public LabHost host(String name) {
    return hosts.stream().filter(h -> h.name().equals(name)).findFirst().orElseThrow();
  }

  /** The switch, as the host on which clients run. */
  public LabHost client() {
    return new LabHost(this, pair.of(0), "switch", ROUTER);
  }

  /** Drops that percentage of the heartbeat packets at random; 0 stops dropping. */
  public void setPacketLoss(int percent) {
    script("lose", Integer.toString(percent)).mustSucceed();
  }

  /** The number of packets that {@link #setPacketLoss} has dropped. */
  public long droppedPackets() {
    return Long.parseLong(script("lost").mustSucceed().line());
  }

  /** The whole environment of a command on a host. */
  Map<String, String> hostEnvironment() {
    Map<String, String> variables = new HashMap<>();
    variables.put("PATH", pair.commands() + ":/usr/sbin:/usr/bin:/sbin:/bin");
    variables.putAll(Map.of("HOME", "/root", "LANG", "C.UTF-8", "TERM", "dumb"));
    variables.computeIfAbsent("JAVA_HOME", System::getenv);
    if (!environment.getOrDefault(LAZY_JIT, "").isEmpty()) {
      variables.put(LAZY_JIT, "1");
    }
    return variables;
  }

  public Path directory() {
    return directory;
  }

  public Shell.Output script(String... arguments) {
    return script(List.of(arguments));
  }

  Shell.Output script(List<String> arguments) {
    return Shell.run(environment, commandLine(arguments));
  }

  public Shell.Output script(List<String> arguments, Duration limit) {
    return Shell.run(environment, commandLine(arguments), limit);
  }

  /** Prepares a long-running command; the caller reads its output, {@link #close} ends it. */
  public ProcessBuilder background(List<String> arguments) {
    ProcessBuilder builder = new ProcessBuilder(commandLine(arguments));
    builder.environment().putAll(environment);
    return builder.redirectErrorStream(true);
  }

  /** The text of an ssh substitute that runs commands on the lab's hosts. */
  public String ssh() {
    StringBuilder text = new StringBuilder("#!/bin/sh\n");
    environment.forEach((name, value) ->
        text.append("export ").append(name).append("='").append(value).append("'\n"));
    return text.append("host=${1#*@}\nshift\nexec bash ")
        .append(SCRIPT)
        .append(" run \"$host\" \"$@\"\n")
        .toString();
  }

  private static List<String> commandLine(List<String> arguments) {
    List<String> command = new ArrayList<>(List.of("bash", SCRIPT));
    command.addAll(arguments);
    return command;
  }

  /**
   * Waits for a condition. After a timeout, {@link ScenarioRetry} retries the scenario if a C node
   * has lost a message of its own scripts.
   */
  public void await(String fact, BooleanSupplier holds) {
    try {
      Await.until(fact, this::diagnostics, holds);
    } catch (Await.Never never) {
      throw hasHeartbeat3LostAMessage()
          ? new ScenarioRetry.LostScriptMessage(fact, never.getMessage())
          : never;
    }
  }

  boolean hasHeartbeat3LostAMessage() {
    return hosts.stream().anyMatch(host -> Heartbeat3Log.corruptedMessages(host) > 0);
  }

  /** The state and the latest log lines of all hosts, for failure messages. */
  public String diagnostics() {
    StringBuilder text = new StringBuilder();
    for (LabHost host : hosts) {
      text.append("===== ").append(host.name()).append(": ").append(host.power());
      if (host.power().equals("on")) {
        text.append(", rscstatus ").append(host.rscStatus()).append('\n');
        text.append(host.run("ip", "-br", "addr").text());
      } else {
        text.append('\n');
      }
      for (String log : List.of("svc.log", "ha-log", "ha-debug", "console")) {
        text.append("----- ").append(host.name()).append(' ').append(log).append('\n');
        text.append(tail(host.log(log)));
      }
    }
    return text.toString();
  }

  private static String tail(String text) {
    List<String> lines = text.lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 120), lines.size())) + "\n";
  }

  private void remove() {
    if (Files.exists(directory)) {
      script("down").mustSucceed();
    }
  }

  @Override
  public void close() {
    try {
      Safety.recordOverlaps(Safety.Subject.SERVICE, SvcLog.of(this).overlaps());
    } finally {
      remove();
    }
    try {
      Runtime.getRuntime().removeShutdownHook(cleaner);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down and runs the hook anyway.
      return;
    }
  }
}
