package heartbeat4j.daemon.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.HealthConfig.Watch;
import heartbeat4j.config.model.Probe;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.policy.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs health checks against real commands, processes and files. */
class HealthCheckSchedulerTest {
  private static final Duration SOON = Duration.ofMillis(20);
  private static final Duration NEVER_AGAIN = Duration.ofDays(1);

  @TempDir private Path directory;

  private record ReportedResult(String name, boolean good, String detail) {}

  private final BlockingQueue<ReportedResult> results = new LinkedBlockingQueue<>();
  private OperatorCommands commands;
  private HealthCheckScheduler scheduler;

  @BeforeEach
  void setUp() {
    commands = new OperatorCommands(directory, directory.resolve("run"));
    scheduler =
        new HealthCheckScheduler(
            commands,
            interfaceProbe -> () -> new HealthProbe.Result(true, interfaceProbe.name()),
            (name, result) ->
                results.add(new ReportedResult(name.text(), result.healthy(), result.detail())));
  }

  @AfterEach
  void tearDown() {
    scheduler.stop();
    commands.close();
  }

  private Probe.Script script(String text, Duration interval) throws IOException {
    Path file = directory.resolve("check" + Integer.toHexString(text.hashCode()));
    Files.writeString(file, "#!/bin/sh\n" + text + "\n");
    assertTrue(file.toFile().setExecutable(true, false));
    return new Probe.Script(
        file.toString(), System.getProperty("user.name"), interval, Duration.ofMinutes(2));
  }

  private static Watch watch(String name, Probe probe) {
    return new Watch(probe, new Check(new CheckName(name), 2, 2, OptionalInt.empty(), List.of()));
  }

  private void configure(Watch... wanted) {
    scheduler.configure(List.of(wanted), Map.of("PATH", "/usr/bin:/bin"));
  }

  private ReportedResult next() throws InterruptedException {
    ReportedResult next = results.poll(60, TimeUnit.SECONDS);
    assertNotNull(next);
    return next;
  }

  private ReportedResult next(Predicate<ReportedResult> wanted) throws InterruptedException {
    ReportedResult next = next();
    while (!wanted.test(next)) {
      next = next();
    }
    return next;
  }

  /** Skips the results of checks that saw a change half done, such as a truncated file. */
  private void await(ReportedResult expected) throws InterruptedException {
    long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    assertEquals(expected, next(it -> it.equals(expected) || System.nanoTime() - end > 0));
  }

  private String read(String file) throws IOException {
    Path path = directory.resolve(file);
    return Files.exists(path) ? Files.readString(path) : "";
  }

  @Test
  void aScriptThatCannotRunIsInconclusiveUntilItIsRepaired() throws Exception {
    Probe.Script probe = script("exit 0", SOON);
    assertTrue(Path.of(probe.command()).toFile().setExecutable(false, false));
    configure(watch("web", probe));
    next();
    String reason = scheduler.statusRows().getFirst().reason();
    assertTrue(reason.startsWith("it cannot run: exit code 126"), reason);

    assertTrue(Path.of(probe.command()).toFile().setExecutable(true, false));
    next(ReportedResult::good);

    assertEquals(List.of(), scheduler.statusRows());
  }

  @Test
  void aScriptIsRunAtOnceAndAgainAfterItsInterval() throws Exception {
    configure(watch("web", script("[ -e up ] || { echo refused >&2; exit 1; }", SOON)));
    assertEquals(
        new ReportedResult("web", false, "exit code 1: " + ScriptText.mark("refused")), next());

    Files.createFile(directory.resolve("up"));

    assertEquals("", next(ReportedResult::good).detail());
  }

  @Test
  void runsOfASlowScriptNeverOverlap() throws Exception {
    configure(
        watch(
            "slow",
            script("mkdir one || { echo two at once; exit 1; }; sleep 0.1; rmdir one", SOON)));

    for (int i = 0; i < 5; i++) {
      assertEquals(new ReportedResult("slow", true, ""), next());
    }
  }

  @Test
  void checksWithTheSameScriptShareOneRun() throws Exception {
    Probe script = script("echo run >>runs", NEVER_AGAIN);

    configure(watch("one", script), watch("two", script));

    assertEquals("one", next().name());
    assertEquals("two", next().name());
    assertEquals("run\n", read("runs"));
  }

  @Test
  void reloadKeepsUnchangedChecksStopsRemovedOnesAndStartsNewOnes() throws Exception {
    Watch stays = watch("stays", script("echo run >>runs", NEVER_AGAIN));
    Watch goes = watch("goes", script("echo $$ >pid; exec sleep 100000", SOON));
    configure(stays, goes);
    assertEquals("stays", next().name());
    while (read("pid").isEmpty()) {
      Thread.sleep(SOON);
    }

    configure(stays, watch("comes", script("exit 0", NEVER_AGAIN)), watch("too", stays.probe()));

    List<String> names = List.of(next().name(), next().name()).stream().sorted().toList();
    assertEquals(List.of("comes", "too"), names);
    assertEquals("run\n", read("runs"));
    commands.close();
    assertFalse(ProcessHandle.of(Long.parseLong(read("pid").strip())).isPresent());
    assertTrue(results.isEmpty(), results.toString());
  }

  @Test
  void fileCheckFailsIfTheContentIsNotZero() throws Exception {
    Path file = directory.resolve("flag");
    configure(watch("flag", new Probe.File(file.toString(), SOON)));
    assertEquals(new ReportedResult("flag", true, file + " does not exist"), next());

    Files.writeString(file, "maintenance\nuntil noon\n");
    assertEquals(file + " contains maintenance", next(it -> !it.good()).detail());

    Files.writeString(file, "0\n");
    await(new ReportedResult("flag", true, file + " contains 0"));

    Files.delete(file);
    Files.createDirectory(file);
    await(new ReportedResult("flag", false, file + " is not a regular file"));
  }

  @Test
  void processCheckPassesWhileEnoughProcessesRun() throws Exception {
    Path program = directory.resolve("hb-watched");
    Files.copy(Path.of("/bin/sleep").toRealPath(), program);
    assertTrue(program.toFile().setExecutable(true));
    configure(watch("two", new Probe.Program("hb-watched", 2, SOON)));
    assertEquals(new ReportedResult("two", false, "no process hb-watched is running"), next());

    Process first = new ProcessBuilder(program.toString(), "100000").start();
    Process second = new ProcessBuilder(program.toString(), "100000").start();
    try {
      assertEquals("hb-watched is running", next(ReportedResult::good).detail());

      first.destroyForcibly().waitFor();
      assertEquals("only 1 of 2 hb-watched processes are running", next(it -> !it.good()).detail());
    } finally {
      first.destroyForcibly();
      second.destroyForcibly();
    }
  }

  @Test
  void interfaceIsCheckedAgainWhenItChanges() throws Exception {
    configure(watch("eth1", new Probe.Interface("eth1")));
    assertEquals(new ReportedResult("eth1", true, "eth1"), next());

    scheduler.onInterfaceChanged("eth1");
    scheduler.onInterfaceChanged("eth7");

    assertEquals(new ReportedResult("eth1", true, "eth1"), next());
  }
}
