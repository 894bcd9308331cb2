package heartbeat4j.daemon.fencing;

import static heartbeat4j.linux.process.ScriptRunnerTest.repeatUntil;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.process.RunRecord;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.FenceResult.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FenceScriptTest {
  private static final FenceId ATTEMPT = new FenceId(new Generation(7), 1);
  private static final NodeName BOB = NodeName.of("bob");

  @TempDir private Path directory;

  private Path script;
  private FenceScript fence;

  @BeforeEach
  void makeFence() {
    script = directory.resolve("fence");
    fence = new FenceScript(directory, directory.resolve("run"));
  }

  private void install(String text, String permissions) throws IOException {
    Files.writeString(script, "#!/bin/sh\n" + text + "\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString(permissions));
  }

  private CompletableFuture<FenceResult> startFence(Duration limit) {
    CompletableFuture<FenceResult> done = new CompletableFuture<>();
    fence.fence(
        ATTEMPT,
        script,
        BOB,
        "it is dead",
        Map.of("PATH", "/usr/bin:/bin", "HA_CLUSTER", "north"),
        limit,
        done::complete);
    return done;
  }

  private FenceResult runFence() throws Exception {
    return startFence(Duration.ofSeconds(60)).get(120, TimeUnit.SECONDS);
  }

  @Test
  void scriptReceivesNodeReasonAndEnvironment() throws Exception {
    Path seen = directory.resolve("seen");
    install("printf '%s\\n' \"$@\" \"$HA_CLUSTER\" >" + seen, "rwxr-xr-x");

    assertEquals(new FenceResult(Verdict.OK, ""), runFence());
    assertEquals(List.of("bob", "it is dead", "north"), Files.readAllLines(seen));
  }

  @Test
  void scriptOutputIsTheFailureReason() throws Exception {
    install("echo asking the socket; echo no route to the socket >&2; exit 3", "rwxr-xr-x");

    FenceResult result = runFence();

    assertEquals(Verdict.BAD, result.verdict());
    assertEquals(
        script + " exited with code 3: " + ScriptText.mark("no route to the socket"),
        result.reason());

    install("echo the socket says no; exit 1", "rwxr-xr-x");
    assertEquals(
        script + " exited with code 1: " + ScriptText.mark("the socket says no"),
        runFence().reason());
  }

  @Test
  void timeoutKillsTheScriptAndItsChildren() throws Exception {
    Path child = directory.resolve("child");
    install("sleep 100000 & echo $! >" + child + "; wait", "rwxr-xr-x");

    FenceResult result =
        repeatUntil(
            () -> startFence(Duration.ofSeconds(2)).get(120, TimeUnit.SECONDS),
            _ -> child.toFile().length() > 0);

    assertEquals(Verdict.BAD, result.verdict());
    assertTrue(result.reason().contains("timed out and was killed"), result.reason());
    assertFalse(isRunning(Long.parseLong(Files.readString(child).strip())));
  }

  /** A zombie that its parent has not reaped yet does not count as running. */
  private static boolean isRunning(long pid) {
    return RunRecord.ProcessStat.of(pid).filter(stat -> !stat.dead()).isPresent();
  }

  @Test
  void cancelledAttemptStillReportsAResult() throws Exception {
    Path began = directory.resolve("began");
    install("echo >" + began + "; exec sleep 100000", "rwxr-xr-x");
    CompletableFuture<FenceResult> done = startFence(Duration.ofHours(1));
    while (!Files.exists(began)) {
      Thread.onSpinWait();
    }

    fence.cancel(ATTEMPT);

    assertEquals(Verdict.BAD, done.get(120, TimeUnit.SECONDS).verdict());
  }

  @Test
  void scriptIsValidatedWithoutRunningIt() throws Exception {
    assertTrue(FenceScript.checkPermissions(script).reason().endsWith("does not exist"));
    install("exit 0", "rw-r--r--");
    assertTrue(FenceScript.checkPermissions(script).reason().endsWith("is not executable"));
    install("exit 0", "rwxr-xrwx");
    assertTrue(FenceScript.checkPermissions(script).reason().endsWith("is world-writable"));
    install("exit 0", "rwxr-xr-x");
    assertEquals(Verdict.OK, FenceScript.checkPermissions(script).verdict());
  }
}
