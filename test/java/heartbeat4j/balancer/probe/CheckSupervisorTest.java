package heartbeat4j.balancer.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.health.CheckSchedule;
import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.runtime.DirectorLog;
import heartbeat4j.protocol.model.Moment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Health checks in a child process, against servers on the loopback interface. */
@Tag("slow")
class CheckSupervisorTest {
  private static final InetAddress LOCAL = InetAddress.ofLiteral("127.0.0.1");

  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();

  private static DirectorFile file(int port, String lines) {
    return ServerHealthTrackerTest.file(
        "virtual = 192.0.2.100:80\n    real = 127.0.0.1:%d masq\n".formatted(port)
            + lines.indent(4));
  }

  private static ServerCheck check(int port, String lines) {
    return file(port, lines).services().getFirst().servers().getFirst().healthCheck();
  }

  private CheckSupervisor supervisor(List<String> command, int tickMillis) {
    return new CheckSupervisor(
        () -> command, (_, line) -> log.add(line), Duration.ofMillis(tickMillis));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "checktype = ping\ncheckcount = 2",
        "checktype = connect",
        "service = https\nreceive = \"ä\"\nstatus = 200,301-302\ncafile = \"/ca\"",
        "service = radius\nprotocol = udp\nlogin = \"a\"\npasswd = \"b\"\nsecret = \"c\"",
        "service = pgsql\ndatabase = \"d\"\nrequest = \"r\"\nvirtualhost = \"v\""
      })
  void checkSurvivesAProtocolRoundTrip(String lines) throws IOException {
    ServerCheck check = check(81, lines);
    ByteArrayOutputStream pipe = new ByteArrayOutputStream();

    CheckProtocol.write(new DataOutputStream(pipe), check);

    var in = new DataInputStream(new ByteArrayInputStream(pipe.toByteArray()));
    assertEquals(check, CheckProtocol.readCheck(in));
    assertEquals(-1, in.read());
  }

  /** A running daemon of 4.5.0 starts the process from the new jar, and reads these bytes. */
  @Test
  void greetingAndResultHaveTheFormatOfThePreviousRelease() throws IOException {
    var failure = new CheckFailure(CheckFailure.Cause.HTTP_STATUS, 503);
    var result = new CheckResult(false, "t", Duration.ofNanos(7), OptionalInt.empty(), failure);
    ByteArrayOutputStream pipe = new ByteArrayOutputStream();

    CheckProtocol.write(new DataOutputStream(pipe), result);

    assertEquals(0x48424302, CheckProtocol.GREETING);
    assertEquals(
        "00" + "000174" + "0000000000000007" + "000b485454505f535441545553" + "000001f7",
        HexFormat.of().formatHex(pipe.toByteArray()));
    var in = new DataInputStream(new ByteArrayInputStream(pipe.toByteArray()));
    assertEquals(result, CheckProtocol.readResult(in));
  }

  @Test
  void processSendsTheCauseOfAFailure() throws Exception {
    CompletableFuture<CheckResult> answer = new CompletableFuture<>();
    try (ServerSocket web = new ServerSocket(0, 50, LOCAL);
        CheckSupervisor checks = supervisor(CheckProcess.launchCommand(), 300)) {
      serve(web, "HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n");

      checks.submitCheck(
          check(web.getLocalPort(), "service = http\nchecktimeout = 600"), answer::complete);

      assertEquals(
          new CheckFailure(CheckFailure.Cause.HTTP_STATUS, 503),
          answer.get(90, TimeUnit.SECONDS).failure());
    }
  }

  /**
   * The healthy server replies only at the end, so its check is pending when the process crashes.
   */
  @Test
  void onlyTheServerThatExhaustsTheMemoryFails() throws Exception {
    CompletableFuture<CheckResult> oversized = new CompletableFuture<>();
    CompletableFuture<CheckResult> healthy = new CompletableFuture<>();
    try (ServerSocket redis = new ServerSocket(0, 50, LOCAL);
        ServerSocket mail = new ServerSocket(0, 50, LOCAL);
        CheckSupervisor checks = supervisor(CheckProcess.launchCommand(), 300)) {
      serve(redis, "$2000000000\r\n");
      String longTimeout = "\nchecktimeout = 600";
      checks.submitCheck(
          check(redis.getLocalPort(), "service = redis" + longTimeout), oversized::complete);
      checks.submitCheck(
          check(mail.getLocalPort(), "service = smtp" + longTimeout), healthy::complete);

      assertEquals(
          "the response exhausts the memory of the health check process",
          oversized.get(90, TimeUnit.SECONDS).text());
      serve(mail, "220 ready\r\n");

      assertFalse(oversized.get().healthy());
      assertTrue(healthy.get(90, TimeUnit.SECONDS).healthy());
      assertTrue(log.toString().contains("has failed (out of memory)"), log::toString);
    }
  }

  private static void serve(ServerSocket server, String text) {
    Runnable loop =
        () -> {
          while (!server.isClosed()) {
            try (Socket client = server.accept()) {
              client.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
              client.getInputStream().readAllBytes();
            } catch (IOException _) {
              // The client has died, or the test is over.
            }
          }
        };
    Thread.ofPlatform().daemon().start(loop);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo no class >&2; exit 1 # exit code 1: no class",
        "echo other; exec sleep 60 # version mismatch",
        "printf 'HBC\\002'; exec sleep 60 # no response for"
      })
  void brokenCheckProcessIsRestartedWithoutFailingAServer(String script) throws Exception {
    CompletableFuture<CheckResult> answer = new CompletableFuture<>();
    String reason = script.substring(script.indexOf('#') + 2);
    CompletableFuture<CheckSupervisor> started = new CompletableFuture<>();
    // A restart clears the problem, so it is read while the failure is logged.
    BlockingQueue<String> problems = new LinkedBlockingQueue<>();
    DirectorLog reporter =
        (_, line) -> {
          problems.add(started.join().processFailure().orElse(""));
          log.add(line);
        };
    try (CheckSupervisor checks =
        new CheckSupervisor(() -> List.of("sh", "-c", script), reporter, Duration.ofMillis(50))) {
      started.complete(checks);
      checks.submitCheck(check(1, "checktype = connect"), answer::complete);

      for (int i = 0; i < 2; i++) {
        String line = log.poll(60, TimeUnit.SECONDS);
        assertTrue(line.contains(reason), line);
      }

      assertFalse(answer.isDone());
      assertTrue(problems.remove().contains(reason));
    }
  }

  @Test
  void resultIsStaleWellAfterIntervalAndTimeout() {
    DirectorFile file = file(80, "checkinterval = 10\nchecktimeout = 3");
    Moment start = new Moment(0);
    CheckSchedule schedule = new CheckSchedule();
    schedule.configure(start, file);
    ServerCheck check = schedule.takeDueChecks(start).getFirst();
    Moment late = start.plus(Duration.ofSeconds(19));

    assertEquals(Set.of(), schedule.staleChecks(start.plus(Duration.ofSeconds(18))));
    assertEquals(Set.of(check), schedule.staleChecks(late));
    schedule.recordResultTime(late, check);
    assertEquals(Set.of(), schedule.staleChecks(late));
  }

  @Test
  void classPathFallsBackToAWildcardWhenAJarIsMissing(@TempDir Path lib) throws IOException {
    String kept = Files.createFile(lib.resolve("kept.jar")).toString();

    assertEquals(kept, CheckProcess.resolveClassPath(kept));
    assertEquals(lib + "/*", CheckProcess.resolveClassPath(kept + ":" + lib + "/removed.jar"));
  }

  @Test
  void classThatCannotBeLoadedFailsOnlyItsCheck() throws Exception {
    List<String> command =
        CheckProcess.launchCommand().stream()
            .map(word -> word.replaceAll(":[^:]*/httpcore5[^:/]*\\.jar", ""))
            .toList();
    CompletableFuture<CheckResult> answer = new CompletableFuture<>();
    try (ServerSocket web = new ServerSocket(0, 5, LOCAL);
        CheckSupervisor checks = supervisor(command, 1000)) {
      checks.submitCheck(check(web.getLocalPort(), "service = http"), answer::complete);

      String text = answer.get(60, TimeUnit.SECONDS).text();

      assertTrue(text.startsWith("a class cannot be loaded"), text);
      assertEquals(List.of(), List.copyOf(log));
    }
  }
}
