package heartbeat4j.linux.process;

import static heartbeat4j.linux.process.ScriptRunnerTest.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.resource.JobId;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts whose daemon is killed with SIGKILL, a real process, while they run. */
@Tag("slow")
class OrphanScriptReaperTest {
  private static final Duration GRACE = Duration.ofMillis(500);

  @TempDir Path directory;
  private final List<ProcessHandle> started = new ArrayList<>();

  @AfterEach
  void killWhatIsLeft() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void orphanedScriptIsKilledWithItsChildren() throws Exception {
    Path script = script("sleep 600 & echo $! >child; echo $$ >leader; wait");
    Process daemon = startDaemon(script);
    ProcessHandle leader = awaitProcess("leader");
    ProcessHandle child = awaitProcess("child");
    kill(daemon);
    assertTrue(leader.isAlive() && child.isAlive());

    List<ScriptRunner.ReapedOrphan> ended = nextDaemon().reapedOrphans();

    assertEquals(
        List.of(new ScriptRunner.ReapedOrphan(script + " web start", leader.pid(), true)), ended);
    assertFalse(ProcessGroup.isAlive(leader.pid()));
    assertEquals(List.of(), records());
  }

  @Test
  void orphanThatIgnoresSigtermIsKilled() throws Exception {
    Process daemon =
        startDaemon(script("trap '' TERM; echo $$ >leader; while :; do sleep 1; done"));
    ProcessHandle leader = awaitProcess("leader");
    kill(daemon);

    List<ScriptRunner.ReapedOrphan> ended = nextDaemon().reapedOrphans();

    assertEquals(List.of(true), ended.stream().map(ScriptRunner.ReapedOrphan::gone).toList());
    assertFalse(ProcessGroup.isAlive(leader.pid()));
  }

  /** timeout(1) moves the command into a process group of its own. */
  @Test
  void childOfAStartScriptInAnotherProcessGroupIsKilled() throws Exception {
    Process daemon =
        startDaemon(script("timeout 600 sh -c 'echo $$ >child; exec sleep 600'; true"));
    ProcessHandle child = awaitProcess("child");
    kill(daemon);

    List<ScriptRunner.ReapedOrphan> ended = nextDaemon().reapedOrphans();

    assertEquals(List.of(true), ended.stream().map(ScriptRunner.ReapedOrphan::gone).toList());
    assertTrue(hasExited(child.pid()));
  }

  /** The script ends after its daemon is dead, and leaves a service in its own group. */
  @Test
  void serviceStartedByAFinishedScriptIsNotKilled() throws Exception {
    Process daemon =
        startDaemon(
            script(
                "sleep 600 & echo $! >child; echo $$ >leader;"
                    + " while [ ! -e go ]; do sleep 0.05; done"));
    ProcessHandle leader = awaitProcess("leader");
    ProcessHandle child = awaitProcess("child");
    kill(daemon);
    Files.createFile(directory.resolve("go"));
    await(() -> hasExited(leader.pid()));
    assertEquals(1, records().size());

    List<ScriptRunner.ReapedOrphan> ended = nextDaemon().reapedOrphans();

    assertEquals(List.of(), ended);
    assertTrue(child.isAlive());
    assertEquals(List.of(), records());
  }

  @Test
  void processWithAReusedPidIsNotKilled() throws Exception {
    Process daemon = startDaemon(script("echo $$ >leader; sleep 600"));
    ProcessHandle leader = awaitProcess("leader");
    kill(daemon);
    Path record = directory.resolve("output").resolve(records().getFirst());
    RunRecord known = RunRecord.read(record).orElseThrow();
    String text = Files.readString(record);
    String laterStart = text.replace(" " + known.startTicks() + " ", " 1 ");
    assertFalse(laterStart.equals(text));

    for (String other : List.of(laterStart, "another boot" + text.substring(text.indexOf(10)))) {
      Files.writeString(record, other);
      assertEquals(List.of(), nextDaemon().reapedOrphans());
      assertTrue(leader.isAlive());
    }

    Files.writeString(record, text);
    assertEquals(1, nextDaemon().reapedOrphans().size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "\n\n\n", "boot\n1 (init) S\nscript\n", "a\nb (c) S 1 2\nd\n", "x\n) (\ny"})
  void malformedRecordIsDiscarded(String text) throws Exception {
    Files.createDirectories(directory.resolve("output"));
    Files.writeString(directory.resolve("output/1.1.run"), text);

    assertEquals(List.of(), nextDaemon().reapedOrphans());
    assertEquals(List.of(), records());
  }

  @Test
  void runRecordExistsOnlyWhileTheScriptRuns() throws Exception {
    ScriptRunner runner = nextDaemon();
    LinkedBlockingQueue<Object> results = new LinkedBlockingQueue<>();
    Path script = script("echo $$ >leader; while [ ! -e go ]; do sleep 0.05; done");

    runner.run(
        new JobId(1), script, List.of("start"), Map.of(), Duration.ofMinutes(1), results::add);
    awaitProcess("leader");
    List<String> records = records();
    assertEquals(1, records.size());
    Files.createFile(directory.resolve("go"));
    results.take();

    // The record is deleted after the result, which a stalled disk must not delay.
    await(() -> Files.notExists(directory.resolve("output").resolve(records.getFirst())));
    assertEquals(List.of(), records());
  }

  private ScriptRunner nextDaemon() {
    return new ScriptRunner(directory, directory.resolve("output"), 64, 100, GRACE);
  }

  private Process startDaemon(Path script) throws IOException {
    Process daemon =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                KilledDaemon.class.getName(),
                directory.toString(),
                script.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .redirectOutput(new File("/dev/null"))
            .start();
    started.add(daemon.toHandle());
    return daemon;
  }

  /** Starts one script and then sleeps until it is killed. */
  static final class KilledDaemon {
    public static void main(String[] arguments) throws InterruptedException {
      Path directory = Path.of(arguments[0]);
      new ScriptRunner(directory, directory.resolve("output"))
          .run(
              new JobId(7),
              Path.of(arguments[1]),
              List.of("web", "start"),
              Map.of("PATH", "/usr/bin:/bin"),
              Duration.ofMinutes(5),
              _ -> {});
      Thread.sleep(Duration.ofMinutes(5));
    }
  }

  private static void kill(Process daemon) throws InterruptedException {
    daemon.destroyForcibly().waitFor();
  }

  private Path script(String text) throws IOException {
    Path script = Files.writeString(directory.resolve("script"), "#!/bin/sh\n" + text + "\n");
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Waits for the script to write a PID to the file, and returns that process. */
  private ProcessHandle awaitProcess(String file) throws Exception {
    Path path = directory.resolve(file);
    await(() -> path.toFile().length() > 1);
    long pid = Long.parseLong(Files.readString(path).strip());
    ProcessHandle process = ProcessHandle.of(pid).orElseThrow();
    started.add(process);
    return process;
  }

  private List<String> records() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("output"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(RunRecord.SUFFIX))
          .toList();
    }
  }

  private static boolean hasExited(long process) {
    return RunRecord.ProcessStat.of(process).filter(stat -> !stat.dead()).isEmpty();
  }
}
