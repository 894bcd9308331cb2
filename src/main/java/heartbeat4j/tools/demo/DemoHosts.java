package heartbeat4j.tools.demo;

import heartbeat4j.linux.HelperProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The demo's two hosts, driven through hosts.sh; closing removes them. */
final class DemoHosts implements AutoCloseable {
  static final String LAB = "demo";
  static final String VIP = "198.51.100.100";
  static final List<String> NAMES = List.of("alice", "bob");

  private static final Duration SCRIPT_TIMEOUT = Duration.ofMinutes(5);

  private final DemoProgram program;
  private final Path root;
  private final Path script;

  DemoHosts(DemoProgram program, Path root) {
    this.program = program;
    this.root = root;
    this.script = DemoProgram.hostsScript().orElseThrow();
  }

  /** The hosts have a PATH of their own, on which they might not find this JVM. */
  Map<String, String> environment() {
    return Map.of(
        "LAB", LAB,
        "JAVA_HOME", System.getProperty("java.home"),
        "LAB_ROOT", root.toString(),
        "LAB_ETC", program.configTemplateDirectory().toString(),
        "LAB_PATH", program.commandDirectory().toString());
  }

  Path script() {
    return script;
  }

  Path hostDirectory(String host) {
    return root.resolve(LAB).resolve(host);
  }

  void createAndConfigure(DemoTiming timing) throws IOException {
    runHostsScript("up", "alice", "bob");
    for (String host : NAMES) {
      Path directory = hostDirectory(host).resolve("ha.d");
      writeFile(directory.resolve("ha.cf"), "rw-r--r--", timing.renderHaCf());
      writeFile(directory.resolve("authkeys"), "rw-------", "auth 1\n1 sha1 only-a-demo\n");
      writeFile(directory.resolve("haresources"), "rw-r--r--", "alice " + VIP + "/24/eth0\n");
    }
  }

  private static void writeFile(Path file, String permissions, String text) throws IOException {
    Files.deleteIfExists(file);
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
  }

  void startDaemon(String host) throws IOException {
    runHostsScript("start", host, program.daemonPath().toString(), "-f");
  }

  /** Runs a hosts.sh command. On failure, its output becomes the exception's message. */
  void runHostsScript(String... arguments) throws IOException {
    HelperProcess.Result result = hostsScript(arguments).runLeavingDaemons(SCRIPT_TIMEOUT);
    if (!result.succeeded()) {
      throw new IOException(result.text().strip());
    }
  }

  /** Starts a long-running command. The caller reads its output; {@link #close} ends it. */
  Process startInBackground(String... arguments) throws IOException {
    Process process = hostsScript(arguments).start();
    process.getOutputStream().close();
    return process;
  }

  /** Starts a main class of this program on the host, like {@link #startInBackground}. */
  Process startJava(String host, String... classAndArguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("run", host));
    command.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(classAndArguments));
    return startInBackground(command.toArray(String[]::new));
  }

  private HelperProcess hostsScript(String... arguments) {
    List<String> command = new ArrayList<>(List.of("bash", script.toString()));
    command.addAll(List.of(arguments));
    return HelperProcess.of(command).withEnvironment(environment()).withErrorsInOutput();
  }

  /** When hosts.sh cut the power, in microseconds since the epoch. */
  long powerCutMicros(String host) throws IOException {
    String seconds = Files.readString(hostDirectory(host).resolve("power_cut")).strip();
    return Long.parseLong(seconds.replace(".", "").replace(",", ""));
  }

  /** The last lines of each host's logs, for diagnosing a failed step. */
  String logTails() {
    StringBuilder text = new StringBuilder();
    for (String host : NAMES) {
      for (String log : List.of("ha-log", "ha-debug", "console")) {
        text.append("--- ").append(host).append(" /var/log/").append(log).append('\n');
        tail(hostDirectory(host).resolve("log").resolve(log))
            .forEach(l -> text.append(l).append('\n'));
      }
    }
    return text.toString();
  }

  private static List<String> tail(Path log) {
    try {
      List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
      return lines.subList(Math.max(0, lines.size() - 30), lines.size());
    } catch (IOException e) {
      return List.of("(none)");
    }
  }

  @Override
  public void close() {
    try {
      runHostsScript("down");
    } catch (IOException e) {
      System.err.println("ha demo: cannot clean up " + root + ": " + e.getMessage());
    }
  }
}
