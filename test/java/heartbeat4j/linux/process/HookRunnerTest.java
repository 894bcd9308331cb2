package heartbeat4j.linux.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HookRunnerTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir Path tempDir;
  private Path directory;
  private ScriptRunner runner;
  private HookRunner handlers;
  private final BlockingQueue<HookRunner.Report> reports = new LinkedBlockingQueue<>();

  @BeforeEach
  void makeHandlers() throws IOException {
    directory = Files.createDirectory(tempDir.resolve("rc.d"));
    runner = new ScriptRunner(tempDir, tempDir.resolve("output"));
    handlers = handlers(LONG, 2);
  }

  private HookRunner handlers(Duration limit, int waitingMax) {
    return new HookRunner(
        directory, directory.resolveSibling("harc"), runner, limit, reports::add, waitingMax);
  }

  @AfterEach
  void killWhatIsLeft() {
    runner.killAll();
  }

  @Test
  void handlerGetsTheTypeInLowerCaseAndTheEnvironment() throws Exception {
    Path script = handler("custom", "echo $1 $HA_foo");

    HookRunner.Answer answer = handlers.queueHook("CusTom", () -> Map.of("HA_foo", "bar baz"));

    var queued = assertInstanceOf(HookRunner.Answer.Queued.class, answer);
    assertEquals(script, queued.script());
    assertEquals("custom bar baz\n", next().result().output());
    assertTrue(queued.completion().toCompletableFuture().join().succeeded());
  }

  @Test
  void handlerRunsThroughHarcIfItIsInstalled() throws Exception {
    handler("custom", "echo never");
    Path harc = tempDir.resolve("harc");
    Files.writeString(harc, "#!/bin/sh\necho \"harc $# $1\"\n");
    assertTrue(harc.toFile().setExecutable(true));

    handlers.queueHook("custom", Map::of);

    assertEquals("harc 1 custom\n", next().result().output());
  }

  @Test
  void typeWithoutAScriptIsNotHandled() {
    assertEquals(new HookRunner.Answer.NoHandler(), handlers.queueHook("custom", Map::of));
  }

  @Test
  void scriptAddedLaterIsFoundWithoutARestart() throws Exception {
    handlers.queueHook("custom", Map::of);
    handler("custom", "echo now");
    handlers.queueHook("custom", Map::of);

    assertEquals("now\n", next().result().output());
  }

  @Test
  void pathTraversalInTheMessageTypeFindsNoHandler() throws Exception {
    Path outside = tempDir.resolve("evil");
    Files.writeString(outside, "#!/bin/sh\n");
    executable(outside);

    for (String type : List.of("../evil", outside.toString(), "..", ".", "", "a\0b")) {
      assertEquals(new HookRunner.Answer.NoHandler(), handlers.queueHook(type, Map::of), type);
    }
  }

  @Test
  void nonExecutableHandlerIsRefusedWithAChmodHint() throws Exception {
    Path script = Files.createFile(directory.resolve("status"));

    assertEquals(
        new HookRunner.Answer.Refused(script + " is not executable; run: chmod +x " + script),
        handlers.queueHook("status", Map::of));
  }

  @Test
  void handlersRunOneAtATimeInOrder() throws Exception {
    handlers = handlers(LONG, 100);
    handler("a", "mkdir lock || exit 9; sleep 0.05; rmdir lock");
    handler("b", "mkdir lock || exit 9; rmdir lock");
    List<String> types = List.of("a", "b", "a", "b", "b", "a", "b");

    types.forEach(type -> handlers.queueHook(type, Map::of));

    for (String type : types) {
      HookRunner.Report report = next();
      assertEquals(type, report.type());
      assertEquals(0, report.result().exitCode());
    }
  }

  @Test
  void hangingHandlerIsKilledAndTheNextOneRuns() throws Exception {
    handlers = handlers(Duration.ofMillis(300), 2);
    handler("hang", "sleep 1000");
    handler("quick", "exit 3");

    handlers.queueHook("hang", Map::of);
    handlers.queueHook("quick", Map::of);

    assertTrue(next().result().timedOut());
    assertEquals("quick", next().type());
  }

  @Test
  void fullQueueRefusesFurtherMessages() throws Exception {
    handler("hang", "touch running; sleep 1000");
    handlers.queueHook("hang", Map::of);
    ScriptRunnerTest.await(() -> Files.exists(tempDir.resolve("running")));

    for (int i = 0; i < 2; i++) {
      assertInstanceOf(HookRunner.Answer.Queued.class, handlers.queueHook("hang", Map::of));
    }
    assertInstanceOf(HookRunner.Answer.Refused.class, handlers.queueHook("hang", Map::of));
    for (int i = 0; i < 3; i++) {
      int jobs = i;
      ScriptRunnerTest.await(() -> {
        runner.killAll();
        return reports.size() > jobs;
      });
    }
  }

  private Path handler(String name, String body) throws IOException {
    Path script = directory.resolve(name);
    Files.writeString(script, "#!/bin/sh\n" + body + "\n");
    return executable(script);
  }

  private static Path executable(Path script) throws IOException {
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private HookRunner.Report next() throws InterruptedException {
    HookRunner.Report report = reports.poll(60, TimeUnit.SECONDS);
    assertNotEquals(null, report, "no report came");
    return report;
  }
}
