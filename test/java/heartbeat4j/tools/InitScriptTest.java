package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the init script against stub commands that record their arguments. */
class InitScriptTest {
  @TempDir private Path directory;

  record Outcome(int code, String output, List<String> calls) {}

  @BeforeEach
  void install() throws IOException {
    // "heartbeat -s" exits with the code in the file "state".
    installStub(
        "heartbeat", "[ \"$1\" != -s ] || exit \"$(cat " + directory.resolve("state") + ")\"");
    installStub("ha", "");
    installStub("hb_standby", "");
    Files.writeString(directory.resolve("state"), "0");
    Files.writeString(directory.resolve("ha.cf"), "auto_failback on\n");
  }

  private void installStub(String name, String body) throws IOException {
    Path program = directory.resolve(name);
    String note = "echo \"" + name + " $*\" >>" + directory.resolve("asked");
    Files.writeString(program, "#!/bin/sh\n" + note + "\n" + body + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Outcome run(String... arguments) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("sh", "src/main/deb/heartbeat.init");
    builder.command().addAll(List.of(arguments));
    builder.environment().put("HEARTBEAT", directory.resolve("heartbeat").toString());
    builder.environment().put("HA_DIR", directory.toString());
    Process process = builder.redirectErrorStream(true).start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int code = process.waitFor();
    Path callLog = directory.resolve("asked");
    List<String> lines = Files.exists(callLog) ? Files.readAllLines(callLog) : List.of();
    Files.deleteIfExists(callLog);
    return new Outcome(code, printed, lines);
  }

  @ParameterizedTest
  @CsvSource({
    "start,         heartbeat",
    "stop,          heartbeat -k",
    "reload,        heartbeat -r",
    "force-reload,  heartbeat -r",
    "status,        heartbeat -s",
    "restart,       ha restart --stop|heartbeat",
    "try-restart,   heartbeat -s|ha restart --stop|heartbeat",
    "condrestart,   heartbeat -s|ha restart --stop|heartbeat",
    "standby,       heartbeat -s|hb_standby",
  })
  void eachLsbActionRunsTheExpectedCommands(String action, String asked) throws Exception {
    Outcome outcome = run(action);

    assertEquals(0, outcome.code(), outcome.output());
    assertEquals(List.of(asked.split("\\|")), outcome.calls().stream().map(String::strip).toList());
  }

  @Test
  void refusedRestartFailsAndLeavesTheDaemonAlone() throws Exception {
    installStub("ha", "echo refused; exit 1");

    Outcome outcome = run("restart");

    assertEquals(1, outcome.code());
    assertTrue(outcome.output().contains("refused"), outcome.output());
    assertEquals(List.of("ha restart --stop", "heartbeat -s"), outcome.calls());
  }

  @Test
  void unknownOrMissingActionExitsWith2() throws Exception {
    for (List<String> arguments : List.of(List.of("begin"), List.<String>of())) {
      Outcome outcome = run(arguments.toArray(String[]::new));

      assertEquals(2, outcome.code());
      assertTrue(outcome.output().contains("try-restart"), outcome.output());
      assertEquals(List.of(), outcome.calls());
    }
  }

  @ParameterizedTest
  @CsvSource({"1", "3"})
  void stoppedDaemonKeepsItsStatusCodeAndTryRestartStartsNothing(String code) throws Exception {
    Files.writeString(directory.resolve("state"), code);

    assertEquals(Integer.parseInt(code), run("status").code());
    Outcome restarted = run("try-restart");

    assertEquals(0, restarted.code());
    assertEquals(List.of("heartbeat -s"), restarted.calls());
  }

  @Test
  void withoutConfigurationNothingStartsButStopAndStatusWork() throws Exception {
    Files.delete(directory.resolve("ha.cf"));
    Files.writeString(directory.resolve("state"), "3");

    assertEquals(3, run("status").code());
    assertEquals(List.of("heartbeat -k"), run("stop").calls());
    for (String action : List.of("start", "restart", "try-restart", "reload")) {
      Outcome outcome = run(action);

      // The installation of a package, which starts it, must not fail.
      assertEquals(0, outcome.code());
      assertTrue(outcome.output().contains("not configured"), outcome.output());
      assertEquals(List.of(), outcome.calls());
    }
  }

  @Test
  void startAndStopSucceedAfterThePackageIsRemoved() throws Exception {
    Files.delete(directory.resolve("heartbeat"));

    assertEquals(3, run("status").code());
    assertEquals(0, run("stop").code());
    assertEquals(0, run("start").code());
  }
}
