package heartbeat4j.tools.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import heartbeat4j.config.Corpus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs ha check on the corpus in a network namespace. It has the same interfaces as the host on
 * which Heartbeat's verdicts were recorded.
 */
@Tag("lab")
class CheckLabIT {
  private static final String HOST = "hb-check-" + ProcessHandle.current().pid();
  private static final int SECONDS_MAX = 240;

  @TempDir private static Path directory;

  @BeforeAll
  static void buildHost() throws Exception {
    boolean root = Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    if (!root) {
      abort("needs root to make network namespaces");
    }
    run("ip", "netns", "add", HOST);
    for (String device : List.of("eth0", "eth1", "eth3")) {
      ip("link", "add", device, "type", "veth", "peer", "name", "peer-" + device);
      ip("link", "set", "peer-" + device, "up");
      ip("link", "set", device, "up");
    }
    ip("link", "set", "lo", "up");
    ip("addr", "add", "198.51.100.5/24", "brd", "+", "dev", "eth0");
    ip("addr", "add", "fd00:cf::5/64", "dev", "eth0", "nodad");
    ip("addr", "add", "192.0.2.5/24", "brd", "+", "dev", "eth1");
  }

  @AfterAll
  static void removeHost() throws Exception {
    if (Files.exists(Path.of("/run/netns", HOST))) {
      run("ip", "netns", "del", HOST);
    }
  }

  @Test
  void verdictsOnARealHostAreThoseOfHeartbeat() throws Exception {
    Map<String, Boolean> expected = new TreeMap<>();
    Map<String, Boolean> differences = Corpus.differences();
    List<String> command = new ArrayList<>(checkCommandOnHost("primary"));
    for (Corpus.Case c : Corpus.cases()) {
      if (c.text("setup").isEmpty()) {
        command.add(copyCase(c).toString());
        expected.put(c.name(), differences.getOrDefault(c.name(), c.accepted()));
      }
    }

    // The daemon starts with a malformed virtual IP or an unknown account, but the command reports
    // an error.
    Stream.of(
            "hr-bad-ip",
            "d-apiauth-unknown-group",
            "d-apiauth-unknown-user",
            "d-respawn-unknown-user")
        .forEach(it -> expected.put(it, false));

    Map<String, Boolean> verdicts = new TreeMap<>();
    for (String line : run(command.toArray(String[]::new)).lines().toList()) {
      String[] words = line.split(" ");
      verdicts.put(words[1], words[0].equals("0"));
    }

    assertEquals(expected, verdicts);
    assertTrue(verdicts.size() > 270, "cases: " + verdicts.size());
  }

  /**
   * Returns the command that checks all cases in one JVM, in its own network and UTS namespaces.
   */
  private static List<String> checkCommandOnHost(String name) {
    return List.of(
        "ip",
        "netns",
        "exec",
        HOST,
        "unshare",
        "--uts",
        "sh",
        "-c",
        "hostname " + name + " && exec \"$@\"",
        "sh",
        ProcessHandle.current().info().command().orElseThrow(),
        // The optimising compiler costs this short run more CPU time than it saves.
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        System.getProperty("java.class.path"),
        CheckMain.class.getName());
  }

  private static Path copyCase(Corpus.Case c) throws IOException {
    Path copy = Files.createDirectories(directory.resolve(c.name()));
    for (String file : List.of("ha.cf", "authkeys", "haresources", "nodeinfo")) {
      if (c.text(file).isPresent()) {
        Files.writeString(
            copy.resolve(file), c.text(file).orElseThrow(), StandardCharsets.ISO_8859_1);
      }
    }
    if (c.text("authkeys").isPresent()) {
      Files.setAttribute(copy.resolve("authkeys"), "unix:mode", c.mode().orElse(0600));
    }
    return copy;
  }

  private static void ip(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("ip", "-n", HOST));
    command.addAll(List.of(arguments));
    run(command.toArray(String[]::new));
  }

  private static String run(String... command) throws Exception {
    Path output = Files.createTempFile(directory, "output", ".txt");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
      process.destroyForcibly();
    }
    String text = Files.readString(output, StandardCharsets.ISO_8859_1);
    assertEquals(0, process.waitFor(), () -> String.join(" ", command) + "\n" + text);
    return text;
  }
}
