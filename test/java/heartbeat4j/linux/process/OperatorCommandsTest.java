package heartbeat4j.linux.process;

import static heartbeat4j.linux.process.ScriptRunnerTest.repeatUntil;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.linux.process.OperatorCommands.Command;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs real commands that fail, hang, fork or flood their output. */
@Tag("slow")
class OperatorCommandsTest {
  private static final String ME = System.getProperty("user.name");
  private static final Duration LONG = Duration.ofMinutes(2);

  /** Includes starting the command, which is repeated if it is not ready by then. */
  private static final Duration SHORT = Duration.ofSeconds(2);

  @TempDir private Path directory;
  private OperatorCommands commands;

  @BeforeEach
  void setUp() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    commands = new OperatorCommands(directory, directory.resolve("run"));
  }

  @AfterEach
  void tearDown() {
    commands.close();
  }

  private String script(String text) throws IOException {
    Path file = directory.resolve("script" + Integer.toHexString(text.hashCode()));
    Files.writeString(file, "#!/bin/sh\n" + text + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    return file.toString();
  }

  private ScriptResult run(String user, String line, Duration limit, String... arguments)
      throws InterruptedException {
    return commands.run(
        new Command(line, user),
        List.of(arguments),
        Map.of("PATH", "/usr/bin:/bin:/usr/sbin", "HA_X", "y"),
        limit);
  }

  private String runAndDescribe(String text) throws Exception {
    return ScriptText.reveal(OperatorCommands.describeResult(run(ME, script(text), LONG)));
  }

  private static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, what);
      Thread.sleep(Duration.ofMillis(10));
    }
  }

  private long pid(String file) {
    try {
      Path path = directory.resolve(file);
      String text = Files.exists(path) ? Files.readString(path).strip() : "";
      return text.isEmpty() ? 0 : Long.parseLong(text);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static boolean isRunning(long pid) {
    return RunRecord.ProcessStat.of(pid).filter(stat -> !stat.dead()).isPresent();
  }

  @Test
  void resultIsDescribedByExitCodeAndLastOutputLine() throws Exception {
    assertEquals(
        "exit code 1: connection refused",
        runAndDescribe("echo trying; echo connection refused >&2; exit 1"));
    assertEquals("exit code 3: no answer", runAndDescribe("echo no answer; exit 3"));
    assertEquals("exit code 2", runAndDescribe("exit 2"));
    assertEquals("200 OK", runAndDescribe("echo asking; echo 200 OK"));
    assertEquals("", runAndDescribe("exit 0"));
  }

  @Test
  void outputIsTruncatedAndStrippedOfEscapeSequences() throws Exception {
    assertEquals("exit code 1: gone", runAndDescribe("printf '\\033[2Jgone\\n'; exit 1"));
    assertEquals(202, runAndDescribe("printf '%0500d' 0").length());
  }

  @Test
  void configuredArgumentsPrecedeAppendedArguments() throws Exception {
    String script = script("for a; do printf '[%s]' \"$a\"; done; echo \" $HA_X\"");

    ScriptResult result = run(ME, script + " one 'two words'", LONG, "a $b", "", "MASTER");

    assertEquals("[one][two words][a $b][][MASTER] y\n", result.output());
  }

  @Test
  void aHangingCommandIsKilledWithChildrenInItsGroupAndOutsideOfIt() throws Exception {
    String script =
        script(
            """
            rm -f %1$s/outside
            sleep 100000 & echo $! >%1$s/inside
            setsid sh -c 'echo $$ >%1$s/outside; exec sleep 100000' &
            while [ ! -s %1$s/outside ]; do sleep 0.01; done
            echo waiting for nothing >&2
            echo $$ >%1$s/leader
            wait\
            """
                .formatted(directory));

    ScriptResult result = repeatUntil(() -> run(ME, script, SHORT), _ -> pid("leader") > 0);

    assertTrue(result.timedOut());
    assertEquals(
        "killed: timed out after 2 s; last error output: " + ScriptText.mark("waiting for nothing"),
        OperatorCommands.describeResult(result));
    assertFalse(isRunning(pid("inside")));
    await("the child with a session of its own is gone", () -> !isRunning(pid("outside")));
  }

  @Test
  void commandThatIgnoresSigtermIsKilled() throws Exception {
    ScriptResult result =
        run(
            ME,
            script("trap '' TERM; echo $$ >pid; while :; do sleep 0.1; done"),
            Duration.ofSeconds(1));

    assertTrue(result.timedOut());
    assertFalse(isRunning(pid("pid")));
  }

  @Test
  void onlyTheTailOfEndlessOutputIsKept() throws Exception {
    String script = script("exec yes still here");

    ScriptResult result = repeatUntil(() -> run(ME, script, SHORT), r -> !r.output().isEmpty());

    assertTrue(result.timedOut());
    assertTrue(result.output().length() <= OutputFile.TAIL_BYTES_MAX, result.output());
    assertTrue(result.output().contains("still here\n"), result.output());
  }

  @Test
  void missingCommandIsReported() throws Exception {
    ScriptResult result = run(ME, directory.resolve("gone") + " -x", LONG);
    String description = ScriptText.reveal(OperatorCommands.describeResult(result));

    assertTrue(description.startsWith("exit code 127: "), description);
    assertTrue(description.endsWith("/gone: not found"), description);
  }

  @Test
  void missingUserIsReported() throws Exception {
    String description = OperatorCommands.describeResult(run("nosuchuser", script("exit 0"), LONG));

    assertTrue(description.matches("exit code 1: .*invalid user.*nosuchuser.*"), description);
  }

  @Test
  void commandRunsAsItsUserAndCanReopenStderr() throws Exception {
    assumeTrue(ME.equals("root"), "only root can change users");

    ScriptResult result =
        run("nobody", script("id -un; id -Gn; echo refused >/dev/stderr; exit 1"), LONG);

    assertEquals("nobody\nnogroup\n", result.output());
    assertEquals(
        "exit code 1: " + ScriptText.mark("refused"), OperatorCommands.describeResult(result));
  }

  @Test
  void interruptingTheCallerKillsTheCommand() throws Exception {
    String script = script("echo $$ >pid; exec sleep 100000");
    CompletableFuture<InterruptedException> ended = new CompletableFuture<>();
    Thread waiting =
        Thread.startVirtualThread(() ->
            ended.complete(assertThrows(InterruptedException.class, () -> run(ME, script, LONG))));
    await("it runs", () -> pid("pid") > 0);

    waiting.interrupt();

    ended.join();
    await("it is gone", () -> !isRunning(pid("pid")));
  }

  @Test
  void closeKillsRunningCommandsAndRefusesNewOnes() throws Exception {
    String script = script("echo $$ >pid; exec sleep 100000");
    CompletableFuture<ScriptResult> result = new CompletableFuture<>();
    Thread.startVirtualThread(
        () -> result.complete(assertDoesNotThrow(() -> run(ME, script, LONG))));
    await("it runs", () -> pid("pid") > 0);

    commands.close();

    assertFalse(isRunning(pid("pid")));
    assertEquals(
        "exit code 137: killed on request", OperatorCommands.describeResult(result.join()));
    assertThrows(InterruptedException.class, () -> run(ME, script, LONG));
  }

  @Test
  void aCommandThatIsBeingStartedDuringCloseIsKilledToo() throws Exception {
    Command command = new Command(script("exec sleep 100000"), ME);
    Thread closer = Thread.ofPlatform().unstarted(commands::close);
    BooleanSupplier closedOrBlocked =
        () -> !closer.isAlive() || closer.getState() == Thread.State.BLOCKED;
    // The environment is read after the command is accepted and before its job exists.
    Map<String, String> environment =
        new AbstractMap<>() {
          @Override
          public Set<Entry<String, String>> entrySet() {
            if (closer.getState() == Thread.State.NEW) {
              closer.start();
              assertDoesNotThrow(() -> await("close is called", closedOrBlocked));
            }
            return Set.of();
          }
        };

    ScriptResult result = commands.run(command, List.of(), environment, Duration.ofSeconds(30));

    closer.join();
    assertTrue(result.errorLine().startsWith("killed on request"), result.errorLine());
  }
}
