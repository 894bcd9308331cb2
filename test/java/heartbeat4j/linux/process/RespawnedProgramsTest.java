package heartbeat4j.linux.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.linux.process.RespawnedPrograms.Line;
import heartbeat4j.linux.process.RespawnedPrograms.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real programs, kept running as the user of this test. */
@Tag("slow")
class RespawnedProgramsTest {
  private static final String ME = System.getProperty("user.name");

  private static final long PAUSE = Duration.ofMillis(10).toNanos();

  /** A shell must have run its TERM trap by then, also on a busy machine. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  @TempDir private Path directory;

  private final ConcurrentLinkedQueue<String> log = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<String> reboots = new ConcurrentLinkedQueue<>();
  private RespawnedPrograms programs;

  private RespawnedPrograms createPrograms() {
    programs =
        new RespawnedPrograms(
            directory.resolve("run"),
            directory,
            GRACE,
            (level, text) -> log.add(level.word() + ": " + text),
            reboots::add);
    return programs;
  }

  @AfterEach
  void endAll() {
    programs.close();
  }

  private Line line(String script, boolean failfast) throws IOException {
    Path file = directory.resolve("program" + Integer.toHexString(script.hashCode()));
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    assertTrue(file.toFile().setExecutable(true, false));
    return new Line(ME, file.toString(), failfast);
  }

  private void configure(Line... lines) {
    programs.configure(List.of(lines), Map.of("PATH", "/usr/bin:/bin:/usr/sbin", "HA_X", "y"));
  }

  private String readFile(String file) {
    try {
      Path path = directory.resolve(file);
      return Files.exists(path) ? Files.readString(path) : "";
    } catch (IOException e) {
      return e.toString();
    }
  }

  private void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, () -> what + "; log: " + log);
      LockSupport.parkNanos(PAUSE);
    }
  }

  /** The list is empty before the first program is added, and while one is replaced. */
  private State state() {
    List<RespawnedPrograms.View> all = programs.programStates();
    return all.isEmpty() ? new State.Waiting("not listed") : all.getFirst().state();
  }

  private State.Running awaitRunning() {
    await("it runs", () -> state() instanceof State.Running);
    return (State.Running) state();
  }

  @Test
  void aKilledProgramIsStartedAgain() throws IOException {
    createPrograms();
    configure(line("exec sleep 1000", false));
    long pid = awaitRunning().pid();

    ProcessHandle.of(pid).orElseThrow().destroyForcibly();

    await("another one runs", () -> state() instanceof State.Running r && r.restarts() == 1);
    assertTrue(log.stream().anyMatch(l -> l.contains("was killed by signal 9")), log::toString);
  }

  @Test
  void programGetsItsOwnProcessGroupNullStreamsAndTheScriptEnvironment() throws IOException {
    createPrograms();
    Path out = directory.resolve("out");
    configure(
        line(
            "{ echo $HA_X; ls -l /proc/$$/fd | grep -c /dev/null;"
                + " ps -o pgid= -p $$ | tr -d ' '; } >"
                + out
                + ".new; mv "
                + out
                + ".new "
                + out
                + "; exec sleep 1000",
            false));
    long pid = awaitRunning().pid();

    await("it has written", () -> readFile("out").lines().count() == 3);
    assertEquals(List.of("y", "3", "" + pid), readFile("out").lines().toList());
  }

  @Test
  void unknownUserOfAFailfastProgramRebootsNothingAndDelaysNoOtherProgram() throws IOException {
    createPrograms();

    configure(new Line("no-such-account", "/bin/false", true), line("exec sleep 1000", false));

    await("the other is listed", () -> programs.programStates().size() == 2);
    await("it runs", () -> programs.programStates().getLast().state() instanceof State.Running);
    await(
        "the account is named",
        () -> state() instanceof State.NotRun(String why) && why.contains("no-such-account"));
    assertEquals(List.of(), List.copyOf(reboots));
  }

  @Test
  void exitCode100PreventsARestart() throws IOException {
    createPrograms();
    configure(line("exit 100", false));

    await("it is over", () -> state() instanceof State.Over);
    assertFalse(
        log.stream().anyMatch(l -> l.contains(ProductText.CLIENT_RESPAWNED.text())), log::toString);
  }

  @Test
  void closeStopsProgramsInReverseOrderAndKillsOneThatIgnoresSigterm() throws Exception {
    createPrograms();
    String last = "trap 'echo %s >>" + directory.resolve("ends") + "; exit' TERM;";
    String wait = " sleep 1000 & wait";
    configure(
        line(last.formatted("first") + wait, false),
        line("trap '' TERM; echo $$ >" + directory.resolve("deaf") + ";" + wait, false),
        line(last.formatted("second") + wait, false));
    await("three run", () -> programs.programStates().size() == 3 && !readFile("deaf").isEmpty());
    await(
        "all run",
        () -> programs.programStates().stream().allMatch(v -> v.state() instanceof State.Running));
    // The traps are set before the shells wait.
    await("they have set their traps", () -> countProgramsWithChildren() == 3);

    programs.close();

    assertEquals("second\nfirst\n", readFile("ends"));
    long termIgnoringPid = Long.parseLong(readFile("deaf").strip());
    assertFalse(ProcessHandle.of(termIgnoringPid).map(ProcessHandle::isAlive).orElse(false));
  }

  private long countProgramsWithChildren() {
    return programs.programStates().stream()
        .filter(v ->
            v.state() instanceof State.Running r
                && ProcessHandle.of(r.pid()).map(p -> p.children().count()).orElse(0L) > 0)
        .count();
  }

  @Test
  void reloadKeepsUnchangedProgramsStopsRemovedOnesAndStartsNewOnes() throws IOException {
    createPrograms();
    Line stays = line("exec sleep 1001", false);
    Line goes = line("exec sleep 1002", false);
    Line comes = line("exec sleep 1003", false);
    configure(stays, goes);
    await("two run", () -> programs.programStates().size() == 2);
    long pid = awaitRunning().pid();

    configure(stays, comes);

    await(
        "the second one changed",
        () ->
            programs.programStates().stream()
                .map(RespawnedPrograms.View::line)
                .toList()
                .equals(List.of(stays, comes)));
    assertEquals(pid, awaitRunning().pid());
  }

  @Test
  void failfastExitRebootsOnceButNotDuringShutdown() throws IOException {
    createPrograms();
    configure(line("sleep 0.1; exit 3", true));

    await("a reboot is ordered", () -> !reboots.isEmpty());
    assertInstanceOf(State.GivenUp.class, state());
    assertEquals(1, reboots.size());

    configure(line("exec sleep 1000", true));
    await("it runs", () -> state() instanceof State.Running);
    long pid = awaitRunning().pid();
    programs.beginShutdown();
    ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    await("it is over", () -> state() instanceof State.Over);
    assertEquals(1, reboots.size());
  }

  @Test
  void orphansOfAKilledDaemonAreKilledAtStart() throws Exception {
    createPrograms();
    configure(line("exec sleep 1000", false));
    long pid = awaitRunning().pid();
    RespawnedPrograms killed = programs;
    await("it is recorded", () -> directory.resolve("run/1.run").toFile().length() > 0);

    killed.beginShutdown();
    createPrograms();

    assertEquals(List.of(pid), programs.reapedOrphans().stream().map(e -> e.pid()).toList());
    assertFalse(isRunning(pid));
    killed.close();
  }

  /** {@link ProcessHandle#isAlive} also counts a zombie that this JVM has yet to reap. */
  private static boolean isRunning(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      return !stat.contains(") Z ") && !stat.contains(") X ");
    } catch (IOException _) {
      return false;
    }
  }
}
