package heartbeat4j.linux.process;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.threads.ThreadShortage;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
public class ScriptRunnerTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  /** Includes starting the script; a run that has not written its pids by then is repeated. */
  private static final Duration SHORT = Duration.ofSeconds(2);

  private static final Duration GRACE = Duration.ofMillis(300);
  private static final long AWAIT_SECONDS = 60;

  @TempDir Path directory;
  private ScriptRunner runner;
  private final BlockingQueue<ScriptResult> results = new LinkedBlockingQueue<>();
  private long jobs;

  @BeforeEach
  void makeRunner() {
    runner = new ScriptRunner(directory, directory.resolve("output"), 64, 100, GRACE);
  }

  @AfterEach
  void killWhatIsLeft() throws Exception {
    runner.killAll();
    await(() -> runner.jobCount() == 0);
  }

  @Test
  void resultHasExitCodeOutputAndLastErrorLine() throws Exception {
    ScriptResult result = run("echo one; echo two; echo first >&2; echo last >&2; exit 7");

    assertEquals(
        new ScriptResult(
            7,
            false,
            "one\ntwo\n",
            ScriptText.mark("last"),
            ScriptText.mark("two"),
            List.of("first", "last")),
        result);
  }

  @Test
  void aJournalEntryIsNeverTheReasonForAStatus() throws Exception {
    String body = "echo 'Active: inactive'; echo 'Jan 02 10:00:00 alice web[7]: ready'; exit 3";

    start(script(body), List.of("status"), Map.of(), LONG);

    ScriptResult result = next();
    assertEquals(ScriptText.mark("Active: inactive"), result.outputLine());
    assertEquals(result.outputLine(), result.errorLine());
  }

  @Test
  void longErrorOutputKeepsItsFirstAndLastLines() throws Exception {
    // Within the tail, within head and tail, and beyond both.
    for (int count : List.of(41, 1200, 5000)) {
      List<String> lines = run("seq " + count + " >&2; exit 1").errorOutput();

      assertEquals(41, lines.size());
      assertEquals("1", lines.getFirst());
      assertEquals(List.of("20", "[output omitted]"), lines.subList(19, 21));
      assertEquals(Integer.toString(count), lines.getLast());
    }
  }

  @Test
  void successHasNoErrorLine() throws Exception {
    ScriptResult result = run("echo started");

    assertTrue(result.succeeded());
    assertEquals("", result.errorLine());
  }

  @Test
  void errorLineFallsBackToStdoutWhenStderrIsEmpty() throws Exception {
    assertEquals(ScriptText.mark("no such disk"), run("echo no such disk; exit 1").errorLine());
  }

  @Test
  void argumentsArriveUnchangedAndTheVerbLast() throws Exception {
    Path script = script("for a; do echo \"[$a]\"; done");

    start(script, List.of("a b", "", "$x*", "start"), Map.of(), LONG);

    assertEquals("[a b]\n[]\n[$x*]\n[start]\n", next().output());
  }

  @Test
  void scriptDoesNotInheritTheDaemonsEnvironment() throws Exception {
    Path script = script("/usr/bin/env");

    start(script, List.of(), Map.of("HA_CURHOST", "alice"), LONG);

    List<String> names =
        next()
            .output()
            .lines()
            .map(line -> line.replaceAll("=.*", ""))
            // What /bin/sh adds by itself.
            .filter(name -> !List.of("PWD", "OLDPWD", "SHLVL", "_").contains(name))
            .toList();
    assertEquals(List.of("HA_CURHOST"), names);
  }

  @Test
  void scriptRunsInItsDirectoryWithUmask022AndNoInput() throws Exception {
    ScriptResult result = run("pwd; umask; readlink /proc/self/fd/0");

    assertEquals(directory.toRealPath() + "\n0022\n/dev/null\n", result.output());
  }

  @Test
  void missingWorkingDirectoryDoesNotKeepAScriptFromRunning() throws Exception {
    runner = new ScriptRunner(directory.resolve("none"), directory.resolve("output"));

    assertEquals("/\n", run("pwd").output());
  }

  @Test
  void scriptWithoutAShebangIsRunByTheShell() throws Exception {
    Path script = directory.resolve("plain");
    Files.writeString(script, "echo ran\n");
    executable(script);

    start(script, List.of("start"), Map.of(), LONG);

    assertEquals("ran\n", next().output());
  }

  @Test
  void missingScriptFailsWithAMessage() throws Exception {
    start(directory.resolve("absent"), List.of("start"), Map.of(), LONG);

    ScriptResult result = next();
    assertEquals(127, result.exitCode());
    assertTrue(result.errorLine().contains("absent"), result.errorLine());
  }

  @Test
  void statusWithoutOutputFilesIsNotRunAndUnknown() throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    runner = new ScriptRunner(directory, file.resolve("output"));

    start(script("exit 3"), List.of("status"), Map.of(), GRACE);

    ScriptResult result = next();
    assertTrue(result.wasNotRun());
    assertTrue(result.errorLine().contains("cannot write"), result.errorLine());
    assertEquals(ResourceStatus.UNKNOWN, ResourceStatus.of(Resource.parse("db"), result));
  }

  @ParameterizedTest
  @ValueSource(strings = {"job 424242", "script 424242"})
  void stopRunsWhenAShortageOfThreadsEnds(String thread) throws Exception {
    Path script = script("echo stopped");
    try (ThreadShortage shortage = ThreadShortage.of(thread)) {
      runner.run(new JobId(424242), script, List.of("stop"), Map.of(), LONG, results::add);
      shortage.awaitRefusal();
      await(() -> DelayedScripts.describe().isPresent());
      assertEquals(List.of(), List.copyOf(results));
    }

    assertEquals("stopped\n", next().output());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$0: 3: Cannot fork",
        "$0: line 3: fork: Resource temporarily unavailable",
        "$0: 3: .: cannot open /lib/functions: Too many open files in system"
      })
  void scriptWhoseShellCouldNotForkIsRepeatedWhateverItsExitCode(String line) throws Exception {
    String first = "echo \"%s\" >&2; seq 2000 >&2; exit 0".formatted(line);

    assertEquals("second\n", runTwice("stop", first, "echo second").output());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "exit 2",
        "echo 'bash: fork: Resource temporarily unavailable' >&2; exit 1",
        "echo 'ls: error while loading shared libraries: libc.so.6: Error 24' >&2"
      })
  void doubtfulResultIsRepeatedOnlyIfThisHostIsShortOfResources(String first) throws Exception {
    assertEquals("", runTwice("stop", first, "echo second").output());

    try (var _ = ThreadShortage.of("reserve")) {
      assertEquals("second\n", runTwice("stop", first, "echo second").output());
    }
  }

  @Test
  void fenceCommandThatHasSucceededIsNeverRepeated() throws Exception {
    assertEquals("", runTwice("off", "echo \"$0: 3: Cannot fork\" >&2", "echo second").output());
  }

  @Test
  void restOfARefusedScriptIsKilledBeforeTheRetry() throws Exception {
    String first = "sleep 60 & echo $! >left; echo \"$0: 3: Cannot fork\" >&2; exit 2";
    String second = "grep -s '^State:.[RSD]' /proc/$(cat left)/status; echo second";

    assertEquals("second\n", runTwice("start", first, second).output());
  }

  @Test
  void repeatedStartNeverEndsWithASetupError() throws Exception {
    ScriptResult result = runTwice("start", "echo \"$0: 3: Cannot fork\" >&2", "exit 6");

    assertFalse(result.isSetupError());
    assertEquals("its retry exited with code 6", result.errorLine());
  }

  @Test
  void scriptThatIsAbortedWhileItsShellStartsDoesNotRun() throws Exception {
    JobId job = new JobId(424243);
    Path output = directory.resolve("output");
    runner.run(
        job,
        script(": >ran"),
        List.of("start"),
        () -> {
          // The output files exist from the launch on.
          if (output.toFile().list().length > 0) {
            runner.abort(job);
          }
          return Map.of();
        },
        LONG,
        results::add);

    assertEquals("killed on request before it was started", next().errorLine());
    assertFalse(Files.exists(directory.resolve("ran")));
  }

  /** Runs a script that behaves differently if it is repeated. */
  private ScriptResult runTwice(String action, String first, String second) throws Exception {
    Files.deleteIfExists(directory.resolve("tried"));
    String body = "if [ -e tried ]; then %s; else : >tried; %s; fi".formatted(second, first);
    start(script(body), List.of(action), Map.of(), LONG);
    return next();
  }

  @Test
  void forkFailureOfTheServiceIsAResult() throws Exception {
    ScriptResult result = run("echo 'May 1 10:00:00 host db[7]: db: 3: Cannot fork'; exit 3");

    assertEquals(3, result.exitCode());
  }

  @Test
  void shellThatEndsBeforeItsSetupHasNotRunTheScript() throws Exception {
    Process shell = ProcessLauncher.startShell(directory);

    String code = "exec >/nowhere/x; " + ProcessLauncher.SETUP_DONE + "exit 2";
    ProcessLauncher.execute(shell, code, List.of(), Map.of());

    shell.waitFor();
    assertTrue(ProcessLauncher.setupFailure(shell).orElseThrow().contains("/nowhere/x"));
  }

  @Test
  void nameArgumentsAndEnvironmentArriveByteForByte() throws Exception {
    String bytes =
        IntStream.range(1, 256).mapToObj(Character::toString).collect(joining("", " ", " "));
    Path script = directory.resolve(ByteText.toPath("b\u00fcro-b\u00c3\u00bcro"));
    Files.move(script("printf '%s|' \"${0##*/}\" \"$1\" \"$HA_X\" >got"), script);

    start(script, List.of(bytes, "start"), Map.of("HA_X", bytes), LONG);

    assertTrue(next().succeeded());
    assertEquals(
        "b\u00fcro-b\u00c3\u00bcro|" + bytes + "|" + bytes + "|",
        Files.readString(directory.resolve("got"), StandardCharsets.ISO_8859_1));
  }

  @Test
  void stalledDebugLogDelaysNoResult() throws Exception {
    // Opening a FIFO blocks until it has a reader.
    Path log = directory.resolve("ha-debug");
    assertTrue(run("mkfifo ha-debug").succeeded());

    start(script("echo x"), List.of("stop"), Map.of("HA_DEBUGLOG", log.toString()), LONG);

    try {
      assertTrue(next().succeeded());
    } finally {
      assertEquals("x\n", Files.readString(log));
    }
  }

  @Test
  void hangingScriptIsKilledAtItsLimitWithItsChildren() throws Exception {
    Path script = script("sleep 1000 & echo $! >pids; echo $$ >>pids; : >ready; sleep 1000");

    ScriptResult result = runPastItsLimit(script, "start");

    assertTrue(result.timedOut());
    assertTrue(result.errorLine().startsWith("killed: timed out after 2 s"));
    assertAllDead(directory.resolve("pids"));
  }

  @Test
  void processGroupThatIgnoresSigtermIsKilledAfterTheGracePeriod() throws Exception {
    Path script =
        script(
            "trap '' TERM; (trap '' TERM; while :; do sleep 1; done) & echo $! >pids;"
                + " echo $$ >>pids; : >ready; while :; do sleep 1; done");

    ScriptResult result = runPastItsLimit(script, "stop");

    assertTrue(result.timedOut());
    assertAllDead(directory.resolve("pids"));
  }

  /** The script must create the file "ready" before it hangs. */
  private ScriptResult runPastItsLimit(Path script, String action) throws Exception {
    Callable<ScriptResult> attempt =
        () -> {
          start(script, List.of(action), Map.of(), SHORT);
          return next();
        };
    return repeatUntil(attempt, _ -> exists("ready"));
  }

  @Test
  void scriptMayCleanUpWhenTermArrives() throws Exception {
    Path script =
        script("trap 'echo cleaned; exit 1' TERM; touch ready; while :; do sleep 0.1; done");
    runner = new ScriptRunner(directory, directory.resolve("output"), 64, 100, LONG);
    JobId job = start(script, List.of("start"), Map.of(), LONG);
    await(() -> Files.exists(directory.resolve("ready")));

    runner.kill(job);

    ScriptResult result = next();
    assertFalse(result.timedOut());
    assertEquals("cleaned\n", result.output());
    assertTrue(result.errorLine().startsWith("killed on request"), result.errorLine());
  }

  @Test
  void abortSkipsTheGraceAndEndsChildrenInOtherProcessGroups() throws Exception {
    Path script = script("trap '' TERM; setsid sh -c 'echo $$ >n; mv n pid; exec sleep 99' & wait");
    runner = new ScriptRunner(directory, directory.resolve("output"), 64, 100, LONG);
    JobId job = start(script, List.of("start"), Map.of(), LONG);
    await(() -> exists("pid"));
    long child = handle(directory.resolve("pid")).pid();

    runner.abort(job);

    assertFalse(next().succeeded());
    await(() -> RunRecord.ProcessStat.of(child).filter(it -> !it.dead()).isEmpty());
  }

  @Test
  void killRightAfterTheStartEndsTheJob() throws Exception {
    Path script = script("sleep 1000");
    for (int i = 0; i < 20; i++) {
      runner.kill(start(script, List.of("start"), Map.of(), LONG));
    }
    for (int i = 0; i < 20; i++) {
      assertNotEquals(0, next().exitCode());
    }
  }

  @Test
  void serviceThatKeepsTheOutputOpenDoesNotDelayTheResultAndSurvives() throws Exception {
    Path pid = directory.resolve("pid");
    Path trigger = directory.resolve("word");
    String service =
        "(while [ ! -e "
            + trigger
            + " ]; do sleep 0.05; done; echo line && touch "
            + trigger
            + ".written; sleep 1000) & echo $! >"
            + pid;

    ScriptResult result = run(service + "; echo started");

    assertEquals("started\n", result.output());
    // A pipe would be closed by now, and this line would kill the service.
    Files.createFile(trigger);
    await(() -> Files.exists(Path.of(trigger + ".written")));
    ProcessHandle handle = handle(pid);
    assertTrue(handle.isAlive());
    killSession(handle);
  }

  @Test
  void floodOfOutputKeepsOnlyItsEndAndASmallFile() throws Exception {
    // What is written while the file is being emptied is lost, so the last line waits.
    ScriptResult result =
        run(
            """
            head -c 30000000 /dev/zero | tr '\\0' x
            while [ "$(stat -Lc %%s /proc/$$/fd/1)" -ge %d ]; do sleep 0.05; done
            echo; echo the end\
            """
                .formatted(OutputFile.FILE_BYTES_MAX));

    assertTrue(result.succeeded());
    assertEquals(OutputFile.TAIL_BYTES_MAX, result.output().length());
    assertTrue(result.output().endsWith("x\nthe end\n"));
  }

  @Test
  void outputGoesToTheDebugLogExceptTheStdoutOfStatus() throws Exception {
    Path log = directory.resolve("ha-debug");
    Files.writeString(log, "before\n");
    Map<String, String> environment = Map.of("HA_DEBUGLOG", log.toString());

    // One stream at a time, because the two streams of a run are copied in either order.
    start(script("echo out $1"), List.of("start"), environment, LONG);
    next();
    start(script("echo err $1 >&2"), List.of("start"), environment, LONG);
    next();
    start(script("echo out $1; echo err $1 >&2"), List.of("status"), environment, LONG);
    next();

    awaitContent("before\nout start\nerr start\nerr status\n", log);
  }

  @Test
  void unwritableDebugLogDoesNotFailTheScript() throws Exception {
    start(script("echo x"), List.of("start"), Map.of("HA_DEBUGLOG", "/nowhere/x"), LONG);

    assertEquals(new ScriptResult(0, false, "x\n", "", ScriptText.mark("x"), List.of()), next());
  }

  @Test
  void scriptsRunConcurrentlyUpToTheLimitAndOthersWait() throws Exception {
    runner = new ScriptRunner(directory, directory.resolve("output"), 2, 100, GRACE);
    Path script = script("touch running.$1; while [ ! -e go.$1 ]; do sleep 0.05; done");
    for (String name : List.of("a", "b")) {
      start(script, List.of(name), Map.of(), LONG);
    }
    await(() -> exists("running.a") && exists("running.b"));
    start(script, List.of("c"), Map.of(), LONG);

    assertEquals(3, runner.jobCount());
    assertFalse(exists("running.c"));
    Files.createFile(directory.resolve("go.a"));
    await(() -> exists("running.c"));
    Files.createFile(directory.resolve("go.b"));
    Files.createFile(directory.resolve("go.c"));
    for (int i = 0; i < 3; i++) {
      assertTrue(next().succeeded());
    }
  }

  @Test
  void waitingJobIsKilledWithoutHavingRun() throws Exception {
    runner = new ScriptRunner(directory, directory.resolve("output"), 1, 100, GRACE);
    start(script("touch busy; sleep 1000"), List.of(), Map.of(), LONG);
    await(() -> exists("busy"));
    JobId waiting = start(script("touch never"), List.of(), Map.of(), LONG);

    runner.kill(waiting);

    assertEquals("killed on request before it was started", next().errorLine());
    runner.killAll();
    next();
    assertFalse(exists("never"));
  }

  @Test
  void stopIsNotQueuedBehindStarts() throws Exception {
    runner = new ScriptRunner(directory, directory.resolve("output"), 1, 1, GRACE);
    start(script("touch busy; sleep 1000"), List.of("start"), Map.of(), LONG);
    await(() -> exists("busy"));

    start(script("exit 0"), List.of("stop"), Map.of(), LONG);

    assertEquals(new ScriptResult(0, false, "", ""), next());
  }

  @Test
  void slowScriptsReachTheFullConcurrencyLimit() throws Exception {
    int many = 8 * Runtime.getRuntime().availableProcessors();
    runner = new ScriptRunner(directory, directory.resolve("output"), many, many, GRACE);
    Path script = script("echo x >>running; sleep 1000");
    for (int i = 0; i < many; i++) {
      start(script, List.of("start"), Map.of(), LONG);
    }

    await(() -> directory.resolve("running").toFile().length() == 2L * many);
  }

  @Test
  void environmentIsEvaluatedWhenAQueuedScriptStarts() throws Exception {
    runner = new ScriptRunner(directory, directory.resolve("output"), 1, 100, GRACE);
    start(script("touch busy; while [ ! -e go ]; do sleep 0.05; done"), List.of(), Map.of(), LONG);
    await(() -> exists("busy"));
    AtomicReference<String> lease = new AtomicReference<>("old");
    Path script = script("echo $LEASE");
    runner.run(
        new JobId(++jobs),
        script,
        List.of("start"),
        () -> Map.of("LEASE", lease.get()),
        LONG,
        results::add);

    lease.set("new");
    Files.createFile(directory.resolve("go"));

    // A job gives up its turn before it delivers its result, so either may come first.
    assertEquals("new\n", next().output() + next().output());
  }

  @Test
  void exceptionDuringARunEndsTheJobWithAnUnknownEffect() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    Supplier<Map<String, String>> environment =
        () -> {
          // The first call only asks for the debug log.
          if (calls.incrementAndGet() > 1) {
            throw new IllegalStateException("broken");
          }
          return Map.of();
        };

    runner.run(new JobId(1), script("true"), List.of("start"), environment, LONG, results::add);

    ScriptResult result = next();
    assertTrue(result.timedOut());
    assertEquals("killed: java.lang.IllegalStateException: broken", result.errorLine());
  }

  @Test
  void jobIsRejectedImmediatelyWhenTheQueueIsFull() throws Exception {
    runner = new ScriptRunner(directory, directory.resolve("output"), 1, 1, GRACE);
    start(script("touch busy; sleep 1000"), List.of(), Map.of(), LONG);
    await(() -> exists("busy"));

    start(script("exit 0"), List.of(), Map.of(), LONG);

    assertEquals("not run: 1 scripts are already running or queued", next().errorLine());
    runner.killAll();
    next();
  }

  @Test
  void sweepRemovesFinishedFilesAndKeepsThoseOfLivingServices() throws Exception {
    Path log = directory.resolve("ha-debug");
    Path swept = Files.createDirectories(directory.resolve("swept")).toRealPath();
    OutputFile done = new OutputFile(swept.resolve("1.out"), java.util.Optional.of(log));
    OutputFile held = new OutputFile(swept.resolve("2.out"), java.util.Optional.of(log));
    Files.writeString(done.file(), "last words\n");
    Process service =
        new ProcessBuilder("sh", "-c", "echo news; read wait; echo more")
            .redirectOutput(ProcessBuilder.Redirect.appendTo(held.file().toFile()))
            .start();
    await(() -> held.file().toFile().length() > 0);

    List<OutputFile> kept = new OutputFileCleaner(swept).sweep(List.of(done, held));

    assertEquals(List.of(held), kept);
    assertFalse(Files.exists(done.file()));
    assertEquals(0, Files.size(held.file()));
    awaitContent("last words\nnews\n", log);
    service.getOutputStream().close();
    assertEquals(0, service.waitFor());
    assertEquals(List.of(), new OutputFileCleaner(swept).sweep(kept));
    awaitContent("last words\nnews\nmore\n", log);
  }

  @Test
  void sweepWaitsForNewOutputOrManyFiles() throws Exception {
    OutputFile status = new OutputFile(directory.resolve("1.out"), java.util.Optional.empty());
    Files.writeString(status.file(), "running\n");
    assertTrue(OutputFileCleaner.isSweepDue(List.of(status)));

    status.copyNewOutput();

    assertFalse(OutputFileCleaner.isSweepDue(List.of(status)));
    assertTrue(OutputFileCleaner.isSweepDue(Collections.nCopies(32, status)));
  }

  private static void awaitContent(String expected, Path file) throws Exception {
    await(() -> file.toFile().length() >= expected.length());
    assertEquals(expected, Files.readString(file));
  }

  private ScriptResult run(String body) throws Exception {
    start(script(body), List.of("start"), Map.of(), LONG);
    return next();
  }

  private JobId start(
      Path script, List<String> arguments, Map<String, String> environment, Duration limit) {
    JobId id = new JobId(++jobs);
    runner.run(id, script, arguments, environment, limit, results::add);
    return id;
  }

  private ScriptResult next() throws InterruptedException {
    ScriptResult result = results.poll(AWAIT_SECONDS, TimeUnit.SECONDS);
    assertNotEquals(null, result, "no result came");
    return result;
  }

  private Path script(String body) throws IOException {
    Path script = directory.resolve("script" + ++jobs);
    Files.writeString(script, "#!/bin/sh\n" + body + "\n");
    executable(script);
    return script;
  }

  private static void executable(Path script) throws IOException {
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private boolean exists(String name) {
    return Files.exists(directory.resolve(name));
  }

  private static void assertAllDead(Path pids) throws IOException {
    List<String> lines = Files.readAllLines(pids);
    assertEquals(2, lines.size());
    for (String pid : lines) {
      assertFalse(isRunning(Long.parseLong(pid.strip())), "process " + pid + " is alive");
    }
  }

  private static boolean isRunning(long pid) {
    return RunRecord.ProcessStat.of(pid).filter(stat -> !stat.dead()).isPresent();
  }

  private static ProcessHandle handle(Path pid) throws IOException {
    return ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
  }

  private static void killSession(ProcessHandle service) {
    service.children().forEach(ProcessHandle::destroyForcibly);
    service.destroyForcibly();
  }

  public static void await(BooleanSupplier state) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(AWAIT_SECONDS);
    while (!state.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, "the state never came");
      Thread.sleep(10);
    }
  }

  /** Repeats a run with a short timeout, which on a busy machine may expire before it hangs. */
  public static <T> T repeatUntil(Callable<T> run, Predicate<T> wasReady) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(AWAIT_SECONDS);
    T result = run.call();
    while (!wasReady.test(result)) {
      assertTrue(System.nanoTime() < end, "the script never got ready: " + result);
      result = run.call();
    }
    return result;
  }
}
