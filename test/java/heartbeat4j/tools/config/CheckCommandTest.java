package heartbeat4j.tools.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.ProductText;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.Guarantee;
import heartbeat4j.daemon.config.ConfigReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CheckCommandTest {
  private static final String SECRET = "correct-horse-battery-staple";
  private static final String HA_CF =
      "logfile /var/log/ha-log\nbcast lo\nnode alice bob\nauto_failback off\n";

  @TempDir private Path directory;

  private final StringWriter out = new StringWriter();

  private void write(String haCf) throws IOException {
    Files.writeString(directory.resolve("ha.cf"), haCf);
    Files.writeString(directory.resolve("authkeys"), "auth 1\n1 sha1 " + SECRET + "\n");
    Files.setPosixFilePermissions(
        directory.resolve("authkeys"), PosixFilePermissions.fromString("rw-------"));
    Files.writeString(directory.resolve("haresources"), "alice web\n");
    Path script = Files.createDirectories(directory.resolve("resource.d")).resolve("web");
    Files.writeString(script, "#!/bin/sh\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private int check(String... more) {
    List<String> arguments = new ArrayList<>(List.of("--dir", directory.toString()));
    arguments.addAll(List.of(more));
    return new CommandLine(new CheckCommand())
        .setOut(new PrintWriter(out))
        .execute(arguments.toArray(String[]::new));
  }

  @Test
  void verdictAndProblemsPrecedeAnAlignedSummary() throws IOException {
    write(
        HA_CF
            + "auto_failback after 60s\nwitness carol\nmonitor web\n"
            + "track_file /run/x\nbcast lo\n");

    assertEquals(0, check("--node", "alice"), out.toString());

    String[] parts = out.toString().split("\n\n", -1);
    List<String> head = parts[0].lines().toList();
    assertEquals(directory + ": valid: 0 errors, 0 warnings, 1 note", head.getFirst());
    assertEquals(1, head.stream().filter(line -> line.startsWith("ha.cf:")).count());
    assertEquals(2, parts.length);
    assertEquals(
        """
        Nodes          alice (this node), bob, carol (witness)
        Links          lo: broadcast, port 694
        Timing         keepalive 1 s, warntime 15 s, deadtime 30 s, initdead 30 s
        Takeover       30 s after the owner's last heartbeat
        Time to stop   15 s for the services of an owner that is cut off
        Failback       on, after 60 s
        Fence device   none
        Guarantee      %s
        Groups         alice: web
        Health checks  monitor web
                       track /run/x
        """
            .formatted(Guarantee.QUORUM.describe(3)),
        parts[1]);
  }

  @Test
  void summaryShowsAnApplicationCheckWithoutItsSecrets() throws IOException {
    write(HA_CF + "monitor web url=http://bob:secret@localhost/health?token=secret\n");

    check("--node", "alice", "--verbose");
    check("--node", "alice");

    assertTrue(
        out.toString().contains("Health checks  monitor web url=http://localhost/health?...\n"),
        out.toString());
    assertFalse(out.toString().contains("secret"), out.toString());
  }

  @Test
  void nodeThatCannotOwnAGroupIsNotWarnedAboutWhatItLacks() throws IOException {
    for (String role : List.of("witness", "node")) {
      write(HA_CF + "auto_failback off\n" + role + " carol\nmonitor webshop\n");
      Files.writeString(
          directory.resolve("haresources"),
          "alice,bob 192.0.2.10/24/absent0 webshop director::absent.cf\n");

      assertEquals(0, check("--node", "carol", "--strict"), out.toString());
      assertEquals(CheckCommand.WARNED, check("--node", "bob", "--strict"), out.toString());
    }
  }

  @Test
  void witnessStillRejectsAMalformedAddress() throws IOException {
    write(HA_CF + "witness carol\n");
    Files.writeString(directory.resolve("haresources"), "alice 192.0.2/24\n");

    assertEquals(CheckCommand.INVALID, check("--node", "carol"), out.toString());
  }

  @Test
  void summaryListsTheServicesWithoutAMonitor() throws IOException {
    write(HA_CF);

    check("--node", "alice");

    assertTrue(out.toString().contains("\nNot monitored  web\n"), out.toString());
  }

  @Test
  void timerNeedsNoMonitor() throws IOException {
    write(HA_CF);
    Files.writeString(directory.resolve("haresources"), "alice web report.timer\n");
    Path scripts = directory.resolve("resource.d");
    Files.copy(scripts.resolve("web"), scripts.resolve("report.timer"));

    check("--node", "alice");

    assertTrue(out.toString().contains("\nNot monitored  web\n"), out.toString());
  }

  @Test
  void settingsThatHeartbeat3RefusesShareOneNoteInVerboseOutput() throws IOException {
    write(HA_CF + "auto_failback after 60s\nmonitor web\nkeepalive 2s\n");

    check("--node", "alice");
    assertFalse(out.toString().contains(ProductText.HEARTBEAT3_NOTE.text()), out.toString());
    check("--node", "alice", "-v");

    assertEquals(
        List.of(
            "ha.cf: note: Heartbeat 3 would not start, because it does not"
                + " support auto_failback after (ha.cf:5), monitor (ha.cf:6),"
                + " the unit of 2s (ha.cf:7)"),
        out.toString().lines().filter(line -> line.contains("would not start")).toList());
  }

  @Test
  void validFilesAreExplainedAndExitWithZero() throws IOException {
    write(HA_CF);

    int exit = check("--node", "alice", "--strict", "--verbose");

    assertEquals(0, exit, out.toString());
    String text = out.toString();
    assertTrue(text.contains("\nnodes: alice, bob; this node is alice"), text);
    assertTrue(text.contains("deadtime 30 s (default): silence after which a node is"), text);
    assertTrue(text.contains("initdead 30 s (from deadtime)"), text);
    assertTrue(text.contains("auto_failback: off: a group stays"), text);
    assertTrue(text.contains("group web prefers alice: web"), text);
    assertTrue(text.startsWith(directory + ": valid: 0 errors, 0 warnings, 0 notes\n"), text);
    assertFalse(text.contains(SECRET));
  }

  @Test
  void errorsExitWithFiveAndFollowTheVerdict() throws IOException {
    write(HA_CF + "deadtme 3\n");

    int exit = check("--node", "alice");

    assertEquals(5, exit);
    assertEquals(
        List.of(
            directory + ": INVALID, heartbeat would not start: 1 error, 0 warnings, 0 notes",
            "ha.cf:5: unknown directive \"deadtme\", did you mean \"deadtime\"?"),
        out.toString().lines().toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "198.51.100.1000/24/lo",
        "198.51.100/24/lo",
        "198.51.100.1O0",
        "IPaddr2::198.51.100.9/33/lo",
        "IPv6addr::2001:db8:0:0:0:0:0:g/64/lo"
      })
  void malformedVirtualIpIsAnErrorThatDoesNotStopTheDaemon(String address) throws IOException {
    write(HA_CF);
    Files.writeString(directory.resolve("haresources"), "alice " + address + " web\n");

    assertEquals(5, check("--node", "alice"), out.toString());
    assertTrue(out.toString().contains("a virtual IP would not start: 1 error"), out.toString());
    TestConfig.assertAccepted(ConfigReader.read(directory, Optional.of("alice")));
  }

  @Test
  void warningsFailOnlyWhenStrict() throws IOException {
    write(HA_CF + "bcast nosuch0\n");

    assertEquals(0, check("--node", "bob"));
    assertEquals(6, check("--node", "bob", "--strict"));
  }

  @Test
  void jsonHoldsVerdictProblemsAndPolicy() throws IOException {
    write(HA_CF + "bcast nosuch0\n");

    check("--node", "bob", "--json");

    JsonObject object = JsonParser.parseString(out.toString()).getAsJsonObject();
    assertTrue(object.get("valid").getAsBoolean());
    JsonObject problem = object.getAsJsonArray("problems").get(0).getAsJsonObject();
    assertEquals("ha.cf", problem.get("file").getAsString());
    assertEquals(5, problem.get("line").getAsInt());
    assertEquals("warning", problem.get("severity").getAsString());
    assertEquals("configuration_warning", problem.get("code").getAsString());
    assertEquals(30000, object.get("deadtime_ms").getAsInt());
    assertFalse(out.toString().contains(SECRET));
  }

  @ParameterizedTest
  @CsvSource({"deadtme 10, configuration_invalid", "'', configuration_unsafe"})
  void codeTellsWhetherADaemonWouldStillStart(String directive, String code) throws IOException {
    write(HA_CF + directive + "\n");
    Files.setPosixFilePermissions(
        directory.resolve("resource.d/web"), PosixFilePermissions.fromString("rwxrwxrwx"));

    assertEquals(5, check("--node", "bob", "--json"));

    JsonObject object = JsonParser.parseString(out.toString()).getAsJsonObject();
    JsonObject problem = object.getAsJsonArray("problems").get(0).getAsJsonObject();
    assertEquals(code, problem.get("code").getAsString());
  }

  @Test
  void eachMissingConfigurationFileIsAnError() {
    assertEquals(5, check("--node", "alice"));

    assertTrue(out.toString().contains("3 errors"), out.toString());
  }

  @Test
  void relativeDirectoryGivesTheSameFindingsAsTheAbsoluteOne() throws IOException {
    write(HA_CF);
    int expectedCode = check("--node", "alice", "--strict", "--json");
    String expected = out.toString();
    out.getBuffer().setLength(0);
    directory = Path.of("").toAbsolutePath().relativize(directory);

    assertEquals(expectedCode, check("--node", "alice", "--strict", "--json"));

    assertEquals(expected, out.toString());
  }

  @Test
  void verboseOutputDecodesNamesThatAreNotAscii() throws IOException {
    write(HA_CF.replace("alice", "z\u00fcrich"));
    Files.writeString(directory.resolve("haresources"), "z\u00fcrich web\n");
    Files.writeString(directory.resolve("nodeinfo"), "z\u00fcrich\n");

    assertEquals(0, check("--verbose"), out.toString());

    String text = out.toString();
    assertTrue(text.contains("nodes: z\u00fcrich, bob; this node is z\u00fcrich"), text);
    assertFalse(text.contains("z\u00c3"), text);
  }

  @Test
  void nodeinfoGivesThisNodeItsName() throws IOException {
    write(HA_CF);
    Files.writeString(directory.resolve("nodeinfo"), "bob\n");

    assertEquals(0, check(), out.toString());
    assertTrue(out.toString().contains("bob (this node)"));
  }

  @Test
  void invalidLoadBalancerFileFailsTheCheckOnlyIfAGroupUsesIt() throws IOException {
    write(HA_CF);
    Path balancer = directory.resolve("ldirectord.cf");
    Files.writeString(balancer, "virtual = 192.0.2.100:80\n\treal = 198.51.100.11:80 nat\n");

    int unused = check("--node", "alice");
    assertEquals(0, unused, out.toString());
    assertTrue(out.toString().contains("(haresources does not name it)"), out.toString());

    Files.copy(directory.resolve("resource.d/web"), directory.resolve("resource.d/ldirectord"));
    Files.writeString(directory.resolve("haresources"), "alice ldirectord::ldirectord.cf\n");
    int used = check("--node", "alice");

    assertEquals(5, used, out.toString());
    assertTrue(out.toString().contains("ldirectord.cf:2: expected gate, masq or ipip"));
  }

  @Test
  void errorInHaCfDoesNotMakeTheLoadBalancerFileUnused() throws IOException {
    write(HA_CF + "bogus 1\n");
    Files.writeString(directory.resolve("ldirectord.cf"), "checktimeout = 3\n");
    Files.writeString(directory.resolve("haresources"), "alice director::ldirectord.cf\n");

    assertEquals(5, check("--node", "alice"), out.toString());
    assertTrue(out.toString().contains("ldirectord.cf: valid"), out.toString());
    assertFalse(out.toString().contains(ProductText.FILE_UNUSED.text()), out.toString());
  }

  @Test
  void missingLoadBalancerFileIsAWarning() throws IOException {
    write(HA_CF);
    Files.writeString(directory.resolve("haresources"), "alice ldirectord::ldirectord.cf\n");

    assertEquals(0, check("--node", "alice"), out.toString());
    assertTrue(
        out.toString().contains("there is no such file; starting its resource fails"),
        out.toString());
    assertTrue(out.toString().contains("ldirectord.cf: missing: 0 errors"), out.toString());
    assertFalse(out.toString().contains(ProductText.FILE_INVALID.text()), out.toString());
    assertEquals(6, check("--node", "alice", "--strict"), out.toString());
  }

  @Test
  void loadBalancerFileWithoutAServiceIsAWarning() throws IOException {
    write(HA_CF);
    Files.writeString(directory.resolve("haresources"), "alice director::ldirectord.cf\n");
    Files.writeString(directory.resolve("ldirectord.cf"), "");

    assertEquals(6, check("--node", "alice", "--strict"), out.toString());
    assertTrue(out.toString().contains("defines no virtual service"), out.toString());
  }

  @Test
  void excessProblemsOfALoadBalancerFileAreCounted() throws IOException {
    write(HA_CF);
    Files.write(
        directory.resolve("ldirectord.cf"),
        IntStream.range(0, 803).mapToObj("nonsense%d = 1"::formatted).toList());

    check("--node", "alice");

    List<String> problems =
        out.toString().lines().filter(line -> line.startsWith("ldirectord.cf:")).toList();
    assertEquals(801, problems.size());
    assertEquals(
        "ldirectord.cf: note: 3 more problems are not shown; fix these first", problems.getLast());
  }

  @Test
  void errorsComeFirstAndEqualMessagesAreGroupedExceptInJson() throws IOException {
    write(HA_CF + "deadtime 30#seconds\n");
    Files.writeString(directory.resolve("ldirectord.cf"), "nonsense = 1\n".repeat(20));
    String error = "ldirectord.cf:1: unknown directive \"nonsense\" (also on 19 more lines)";

    check("--node", "alice");
    List<String> lines = out.toString().lines().toList();
    check("--node", "alice", "--json");

    assertEquals(error, lines.get(2));
    assertTrue(lines.get(3).startsWith("ha.cf:"), lines::toString);
    assertEquals(
        20, out.toString().lines().filter(it -> it.matches(".*\"text.*nonsense.*")).count());
  }

  @Test
  void verboseAndJsonOutputDescribeTheLoadBalancer() throws IOException {
    write(HA_CF);
    Files.writeString(
        directory.resolve("ldirectord.cf"),
        "virtual = 192.0.2.100:80\n\treal = 198.51.100.11:80 masq\n");

    check("--node", "alice", "--verbose");
    String text = out.toString();
    check("--node", "alice", "--json");

    assertTrue(text.contains("service 192.0.2.100:80 tcp: balanced by"), text);
    String json = out.toString().substring(text.length());
    JsonObject first =
        JsonParser.parseString(json)
            .getAsJsonObject()
            .getAsJsonArray("balancers")
            .get(0)
            .getAsJsonObject();
    assertTrue(first.get("valid").getAsBoolean());
    assertFalse(first.get("used").getAsBoolean());
  }
}
