package heartbeat4j.config.hacf;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.errors;
import static heartbeat4j.config.TestConfig.haCfWith;
import static heartbeat4j.config.TestConfig.warnings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.FenceConfig;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.protocol.model.policy.StopFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FenceDirectiveParserTest {
  private static final String COMMAND = "fence_command /usr/local/sbin/fence\n";

  private static FenceConfig fenceConfig(String lines) {
    return assertAccepted(haCfWith(lines)).fencing();
  }

  private static void assertError(String lines, String expected) {
    List<String> errors = errors(haCfWith(lines));

    assertEquals(1, errors.size(), errors.toString());
    assertTrue(errors.getFirst().contains(expected), errors.toString());
  }

  @Test
  void parametersOfTheStonithDeviceAreKeptAndNotPrinted() {
    FenceConfig config = fenceConfig("stonith_host * ipmilan 198.51.100.9 admin s3cret\n");

    assertEquals(
        new FenceMethod.Stonith("ipmilan", Optional.empty(), "198.51.100.9 admin s3cret"),
        config.method().orElseThrow());
    assertEquals("Optional[Stonith[ipmilan]]", config.method().toString());
  }

  @Test
  void waitForAllIsOnInAPairWithAFenceDeviceUnlessItIsTurnedOff() {
    assertEquals(
        List.of(true, false, false, false, true),
        Stream.of(
                COMMAND,
                COMMAND + "wait_for_all off\n",
                COMMAND + "witness third\n",
                "",
                "wait_for_all on\n")
            .map(it -> fenceConfig(it).waitForAll())
            .toList());
    assertEquals(
        List.of(true, false),
        Stream.of(COMMAND, COMMAND + "wait_for_all on\n")
            .map(it -> fenceConfig(it).waitsOnlyWhilePeerIsOn())
            .toList());
    assertError("wait_for_all peers\n", "write on or off");
  }

  @Test
  void externalPluginIsAcceptedAsAStonithDevice() {
    ConfigResult result = haCfWith("stonith_host * external/ipmi b 198.51.100.9 admin s3cret\n");

    assertEquals("stonith external/ipmi", assertAccepted(result).fencing().method().get().name());
    assertEquals(List.of(), warnings(result));
  }

  @Test
  void manualFencingHasALongerTimeoutThanADevice() {
    Duration manual = fenceConfig("stonith_host * meatware secondary\n").method().get().limit();
    Duration device = fenceConfig("stonith_host * null secondary\n").method().get().limit();

    assertTrue(manual.compareTo(Duration.ofMinutes(30)) > 0);
    assertTrue(device.compareTo(Duration.ofMinutes(5)) < 0);
  }

  @Test
  void fenceCommandTimeoutDefaultsToOneMinute() {
    String path = "/usr/local/sbin/fence";

    assertEquals(
        Optional.of(new FenceMethod.Command(path, Duration.ofSeconds(60))),
        fenceConfig(COMMAND).method());
    assertEquals(
        Duration.ofSeconds(90),
        fenceConfig("fence_command timeout=90s " + path + "\n").method().get().limit());
    assertEquals(
        Duration.ofMillis(1500),
        fenceConfig("fence_command timeout=1.5 " + path + "\n").method().get().limit());
  }

  @Test
  void malformedOrUnsafeFenceCommandIsRejected() {
    assertError("fence_command\n", "needs \"[timeout=60s] PATH\"");
    assertError("fence_command /usr/local/sbin/fence all\n", "needs \"[timeout=60s] PATH\"");
    assertError("fence_command timeout=soon /usr/local/sbin/fence\n", "write a time");
    assertError("fence_command timeout=0 /usr/local/sbin/fence\n", "write a time");
    assertError("fence_command timeout=2h /usr/local/sbin/fence\n", "write a time");
    assertError("fence_command sbin/fence\n", "is not a full path");
    assertError("fence_command /usr/local/sbin/nothing\n", "does not exist");
    assertError("fence_command /etc/passwd\n", "is not executable");
    assertError("fence_command /tmp/fence\n", "run \"chmod o-w /tmp/fence\"");
  }

  @Test
  void fenceCommandAndStonithHostAreMutuallyExclusive() {
    assertError(COMMAND + "stonith_host * null secondary\n", "are mutually exclusive; keep one");
  }

  @Test
  void fenceCommandHasADefaultDelayAndStonithHasNone() {
    assertEquals(Duration.ofSeconds(5), fenceConfig(COMMAND).delay());
    assertEquals(Duration.ZERO, fenceConfig("stonith_host * null secondary\n").delay());
    assertEquals(Duration.ZERO, fenceConfig(COMMAND + "fence_delay 0\n").delay());
    assertEquals(
        Duration.ofSeconds(8),
        fenceConfig("stonith_host * null secondary\nfence_delay 8\n").delay());
    assertError(COMMAND + "fence_delay 601\n", "is more than 600 s");
    assertTrue(warnings(haCfWith("fence_delay 3\n")).toString().contains("has no effect without"));
  }

  @Test
  void failedStopRebootsByDefaultWithAFenceDeviceOrWatchdog() {
    assertEquals(StopFailure.BLOCK, fenceConfig("").stopFailure());
    assertEquals(StopFailure.REBOOT, fenceConfig(COMMAND).stopFailure());
    assertEquals(StopFailure.REBOOT, fenceConfig("watchdog /dev/null\n").stopFailure());
    assertEquals(StopFailure.BLOCK, fenceConfig(COMMAND + "on_stop_failure block\n").stopFailure());
    assertEquals(
        StopFailure.FENCE_ME, fenceConfig(COMMAND + "on_stop_failure fence-me\n").stopFailure());
    assertError("on_stop_failure panic\n", "write one of reboot, fence-me, block");
    assertTrue(
        warnings(haCfWith("on_stop_failure fence-me\n"))
            .toString()
            .contains("no fence device is configured"));
  }

  @Test
  void selfFencingRequiresQuorumAndAWatchdog() {
    String lines = "watchdog /dev/watchdog\nself_fence watchdog\n";

    assertTrue(assertAccepted(haCfWith(lines + "witness third\n")).policy().quorum().selfFence());
    assertError(lines, "add a third node");
    assertError(lines + "node third\nquorum off\n", "remove \"quorum off\"");
    assertError("witness third\nself_fence watchdog\n", "needs a device");
    String missing = "witness third\nwatchdog /dev/missing\nself_fence watchdog\n";
    assertTrue(warnings(haCfWith(missing)).toString().contains("cannot run any group"));
    assertError("self_fence on\n", "write one of watchdog, off");
  }

  @Test
  void explanationStatesFenceMethodDelayAndStopFailurePolicy() {
    String explanation = Explanation.of(assertAccepted(haCfWith(COMMAND))).toString();

    assertTrue(
        explanation.contains("fenced with fence_command /usr/local/sbin/fence before"),
        explanation);
    assertTrue(
        explanation.contains("the node that runs fewer groups waits 5 s first"), explanation);
    assertTrue(explanation.contains("if a stop fails: this node reboots immediately"), explanation);
  }
}
