package heartbeat4j.daemon.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.config.model.FenceMethod.AgentCall;
import heartbeat4j.daemon.config.AgentMetadata;
import heartbeat4j.linux.address.ScriptCall;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.FenceResult.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FenceAgentTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final FenceId ATTEMPT = new FenceId(Generation.UNKNOWN, 1);

  @TempDir private Path directory;

  private final CompletableFuture<FenceResult> outcome = new CompletableFuture<>();

  /** What the agent does when its metadata is requested. */
  private String onMetadata = "exit 1";

  private String name = "agent";

  private void declare(String elements) {
    onMetadata = "echo '<resource-agent>" + elements + "</resource-agent>'";
  }

  private FenceAgent agent() {
    return new FenceAgent(directory, directory.resolve("run"), AgentMetadata::readFile);
  }

  private FenceAgent.Request request(String script, Map<String, String> options, Duration limit)
      throws Exception {
    Path path = directory.resolve(name);
    ScriptCall.writeExecutable(
        path, "[ \"$2\" != metadata ] || { %s; exit; }; %s".formatted(onMetadata, script));
    return new FenceAgent.Request(
        new NodeName("bob"),
        new AgentCall(path.toString(), new TreeMap<>(options)),
        Map.of("PATH", "/usr/bin:/bin", "HA_DEBUGLOG", directory + "/debug"),
        limit);
  }

  private FenceResult run(String script, Map<String, String> options, boolean fence)
      throws Exception {
    CompletableFuture<FenceResult> result = new CompletableFuture<>();
    if (fence) {
      agent().fence(ATTEMPT, request(script, options, LIMIT), result::complete);
    } else {
      agent().testDevice(request(script, options, LIMIT), result::complete);
    }
    return result.get(1, TimeUnit.MINUTES);
  }

  private List<String> input() throws Exception {
    return Files.readAllLines(directory.resolve("input"));
  }

  @Test
  void optionsArriveOnStandardInputAndNowhereElse() throws Exception {
    String script = "cat >input; [ $# = 0 ] && ! env | grep s3cret && ! grep -r s3cret run";

    FenceResult result = run(script, Map.of("ip", "192.0.2.60", "password", "s3cret"), true);

    assertEquals(new FenceResult(Verdict.OK, ""), result);
    assertEquals(
        List.of("nodename=bob", "ip=192.0.2.60", "password=s3cret", "action=reboot"), input());
  }

  @Test
  void theConfiguredActionAppliesToFencingAndNeverToMonitoring() throws Exception {
    run("cat >input", Map.of("action", "off"), true);
    assertEquals(List.of("nodename=bob", "action=off"), input());

    run("cat >input", Map.of("action", "off"), false);
    assertEquals(List.of("nodename=bob", "action=monitor"), input());
  }

  @Test
  void aPasswordThatTheAgentPrintsIsNotLogged() throws Exception {
    FenceResult result = run("grep pass >&2; exit 1", Map.of("password", "s3cret"), true);

    assertEquals(
        new FenceResult(
            Verdict.BAD,
            directory + "/agent exited with code 1: " + ScriptText.mark("password=***")),
        result);
    assertFalse(Files.exists(directory.resolve("debug")));
  }

  @ParameterizedTest
  @CsvSource({
    "plug, 1, ip, nodename=bob plug=bob ip=7",
    "port, 1, ip, nodename=bob port=bob ip=7",
    "port, 0, ip, nodename=bob ip=7",
    "plug, 1, port, nodename=bob port=7",
    "nodename, 0, plug, plug=7",
    "nodename, 0, nodename, nodename=7"
  })
  void statusActionGetsTheNodeNameAsPlugOrPortUnlessConfigured(
      String parameter, int required, String option, String expected) throws Exception {
    declare(
        "<parameter name=\"%s\" required=\"%d\"/><action name=\"status\"/>"
            .formatted(parameter, required));

    run("cat >input", Map.of(option, "7"), false);

    assertEquals(expected + " action=status", String.join(" ", input()));
  }

  @Test
  void exitCodeTwoPassesADeviceTestButFailsAFenceAttempt() throws Exception {
    assertEquals(new FenceResult(Verdict.OK, "reports bob as off"), run("exit 2", Map.of(), false));
    assertEquals(Verdict.BAD, run("exit 2", Map.of(), true).verdict());
  }

  @Test
  void theCauseIsReportedInsteadOfTheUsageHint() throws Exception {
    String script =
        """
        exec >&2
        echo "DeprecationWarning: 'pipes' is deprecated"
        echo "2026-01-01 10:00:00,123 ERROR: Failed: no such plug"
        echo "2026-01-01 10:00:00,124 ERROR: Please use '-h' for usage"
        exit 1
        """;

    assertEquals(
        directory + "/agent exited with code 1: " + ScriptText.mark("Failed: no such plug"),
        run(script, Map.of(), false).reason());
  }

  @ParameterizedTest
  @CsvSource({
    "fence_scsi, 1, BAD",
    "fence_heuristics_ping, 0, BAD",
    "fence_brocade, 1, OK",
    "fence_ipmilan, 0, OK"
  })
  void agentThatWouldConfirmWithoutFencingAlwaysFails(String agent, int automatic, Verdict expected)
      throws Exception {
    name = agent;
    declare("<action name=\"on\" automatic=\"%d\"/>".formatted(automatic));

    assertEquals(expected, run("exit 0", Map.of(), true).verdict());
    assertEquals(expected, run("exit 0", Map.of(), false).verdict());
  }

  @Test
  void metadataTimeoutFailsTheFenceAttempt() throws Exception {
    onMetadata = "sleep 600";

    agent().fence(ATTEMPT, request("exit 0", Map.of(), Duration.ofMillis(200)), outcome::complete);

    assertEquals(Verdict.BAD, outcome.get(1, TimeUnit.MINUTES).verdict());
  }

  @Test
  void anAttemptThatIsCancelledJustAfterTheMetadataDoesNotFence() throws Exception {
    AtomicReference<FenceAgent> agent = new AtomicReference<>();
    agent.set(
        new FenceAgent(
            directory,
            directory.resolve("run"),
            file -> {
              agent.get().cancel(ATTEMPT);
              return AgentMetadata.readFile(file);
            }));

    agent.get().fence(ATTEMPT, request("cat >input", Map.of(), LIMIT), outcome::complete);

    assertEquals(Verdict.BAD, outcome.get(1, TimeUnit.MINUTES).verdict());
    assertFalse(Files.exists(directory.resolve("input")));
  }
}
