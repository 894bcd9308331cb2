package heartbeat4j.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlHandler;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlServer;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.status.StatusOptions;
import heartbeat4j.tools.status.StatusQuery;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which commands the running daemon executes, and which start their own JVM. */
@Tag("slow")
class AskDaemonTest extends LauncherLayout {
  /** Installs a fake JVM that prints "java", and returns the path of the control socket. */
  private Path prepareControlSocket() throws IOException {
    installJava("jvm/new", "25", "echo java");
    environment.put("LC_ALL", "C.UTF-8");
    return directory.resolve("run/control");
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "hb_standby local, 0, `Going standby [local].`, standby local",
        "hb_standby bogus, 1, `wrong resources(bogus).`,",
        "hb_takeover, 0, ``, takeover all",
        "cl_status hbstatus, 0, refuses my connection,",
        "cl_status bogus, 11, invalid sub-command.,",
        "ha status, 1, invalid status, status",
        "ha status -v web, 1, invalid status, status",
        "ha status --nagios, 3, HEARTBEAT UNKNOWN - invalid status, status"
      })
  void runningDaemonExecutesTheCommandWithoutANewJvm(
      String call, int code, String text, String expectedRequest) throws Exception {
    Path socket = prepareControlSocket();
    List<String> words = List.of(call.split(" "));
    try (FakeDaemon daemon = FakeDaemon.answering(socket, ControlAnswer.Ok.of("it is under way"))) {
      Outcome outcome =
          run(
              createSymlink(words.getFirst()),
              words.subList(1, words.size()).toArray(String[]::new));

      assertEquals(code, outcome.code(), outcome.output());
      assertTrue(outcome.output().contains(text), outcome.output());
      assertFalse(outcome.output().contains("java\n"), outcome.output());
      assertEquals(
          expectedRequest == null ? List.of() : List.of(expectedRequest),
          daemon.requests.stream().map(ControlRequest::toLine).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "--help",
        "status --watch",
        "status --observe",
        "status web extra",
        "status --json web",
        "status --nagios --json",
        "status -v -v",
        "status @web",
        "status 'web'",
        "status a\tb",
        "check",
        "move web bob",
        "clear web",
        "fence bob --yes",
        "fence-confirm bob"
      })
  void complexInvocationStartsAJvmAndSendsNoRequest(String words) throws Exception {
    try (FakeDaemon daemon = FakeDaemon.answering(prepareControlSocket(), ControlAnswer.Ok.of())) {
      String[] arguments = words.isEmpty() ? new String[0] : words.split(" ");

      assertEquals(new Outcome(0, "java\n"), run("ha", arguments));
      assertEquals(List.of(), daemon.requests);
    }
  }

  /** The client of 4.5.0 sends these commands to the daemon, and starts a JVM after a refusal. */
  @ParameterizedTest
  @ValueSource(strings = {"move web bob", "clear web", "fence bob --yes", "fence-confirm bob"})
  void daemonLeavesAChangeToItsCaller(String command) throws Exception {
    Path socket = prepareControlSocket();
    try (FakeDaemon daemon = FakeDaemon.answering(socket, ControlAnswer.Ok.of());
        SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      String call = "call\tha\tha\tDec 22\tplain\tbare\t" + command.replace(' ', '\t');
      client.write(UTF_8.encode(call + "\n"));

      String answer = new BufferedReader(Channels.newReader(client, UTF_8)).readLine();
      assertTrue(answer.startsWith("refused: "), answer);
      assertEquals(List.of(), daemon.requests);
    }
  }

  @Test
  void statusOutputEqualsThatOfASeparateJvm() throws Exception {
    StringWriter expected = new StringWriter();
    try (FakeDaemon _ = FakeDaemon.showing(prepareControlSocket(), StatusFixture.healthy())) {
      PrintWriter out = new PrintWriter(expected);
      ExitCode code =
          StatusQuery.show(
              ControlClient.endpointAt(prepareControlSocket()),
              out,
              out,
              new StatusOptions(StatusOptions.Format.SHORT, Optional.empty(), true));

      String inTerminal = directory.resolve("home/bin/ha") + " status";
      Outcome coloured = run(Path.of("/usr/bin/script"), "-qec", inTerminal, "/dev/null");
      assertEquals(code.number(), coloured.code());
      assertEquals(expected.toString(), coloured.output().replace("\r\n", "\n"));

      String plain = expected.toString().replaceAll("\033\\[[0-9;]*m", "");
      assertEquals(plain, run("ha", "status").output());
      assertNotEquals(plain, expected.toString());
    }
  }

  @Test
  void closedOutputPipeIsNotAnError() throws Exception {
    try (FakeDaemon _ = FakeDaemon.showing(prepareControlSocket(), StatusFixture.healthy())) {
      String call = "{ sleep 0.1; \"$0\" status; echo $? >&2; } | :";
      Path command = directory.resolve("home/bin/ha");

      assertEquals("0\n", run(Path.of("/bin/sh"), "-c", call, command.toString()).output());
    }
  }

  @Test
  void launcherFallsBackToAJvmIfTheDaemonCannotRunCommands() throws Exception {
    ControlHandler old = (_, reply) -> reply.accept(ControlAnswer.Ok.of("done"));
    try (ControlServer _ = FakeDaemon.open(prepareControlSocket(), old)) {
      assertEquals(new Outcome(0, "java\n"), run("hb_standby"));
    }
  }

  /** A killed daemon leaves its socket file behind. A hung daemon accepts no connections. */
  @Test
  void killedDaemonFallsBackToAJvmAndHungDaemonIsReported() throws Exception {
    Path socket = prepareControlSocket();
    try (ServerSocketChannel daemon = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      daemon.bind(UnixDomainSocketAddress.of(socket));
      assertEquals(
          new Outcome(12, "ha: the daemon did not respond within 5 s\n"), run("ha", "status"));

      for (String offlineCommand : List.of("ha check", "ha move --help", "cl_status -h")) {
        String[] words = offlineCommand.split(" ", 2);
        assertEquals(new Outcome(0, "java\n"), run(words[0], words[1].split(" ")));
      }
    }
    assertTrue(Files.exists(socket));
    assertEquals(new Outcome(0, "java\n"), run("ha", "status"));
  }

  /** The two time zones are 24 hours apart. */
  @Test
  void timestampUsesTheCallersTimeZone() throws Exception {
    try (FakeDaemon _ = FakeDaemon.answering(prepareControlSocket(), ControlAnswer.Ok.of())) {
      environment.put("TZ", "WEST12");
      String west = run("hb_standby").output();
      environment.put("TZ", "EAST-12");
      String east = run("hb_standby").output();

      assertTrue(west.matches("\\w{3} \\d\\d [\\d:]{8} Going standby \\[all]\\.\n"), west);
      assertNotEquals(west.substring(0, 6), east.substring(0, 6));
    }
  }
}
