package heartbeat4j.tools.report;

import static heartbeat4j.tools.report.ReportFiles.assertHas;
import static heartbeat4j.tools.report.ReportFiles.assertNowhere;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.Version;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.remote.Connector;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.Services;
import heartbeat4j.tools.remote.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ReportCommandTest {
  @TempDir private Path root;
  @TempDir private Path output;
  private final StringWriter printed = new StringWriter();
  private HaCommands commands = arguments -> new HaCommands.Output(0, arguments + "\n");

  /** The connection to bob fails at the first call that contains this text. */
  private String lostAt = "never";

  private final Connector connector =
      new Connector() {
        @Override
        public String localNode() {
          return "alice";
        }

        @Override
        public Session connect(String node) {
          failIfLost(node, "login");
          Services services =
              new Services().with(NodeReports.class, reports(Duration.ofMinutes(5)));
          return new Session(
              node,
              Version.text(),
              call -> services.answer(failIfLost(node, call)),
              services::close);
        }
      };

  private LocalReports reports(Duration timeout) {
    return new LocalReports(commands, root.resolve("ha.d"), root, timeout);
  }

  private String failIfLost(String node, String call) {
    if (node.equals("bob") && call.contains(lostAt)) {
      throw new NodeException(NodeException.Kind.UNREACHABLE, "bob: connection lost");
    }
    return call;
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text.replace("ROOT", root.toString()));
  }

  private ExitCode run(String... arguments) {
    ReportCommand command = new ReportCommand();
    PrintWriter writer = new PrintWriter(printed);
    new CommandLine(command).setOut(writer).setErr(writer).parseArgs(arguments);
    return command.run(connector);
  }

  private List<Path> outputFiles() throws IOException {
    try (Stream<Path> files = Files.list(output)) {
      return files.toList();
    }
  }

  private Map<String, String> report(ExitCode expected) throws IOException {
    assertEquals(expected, run("--output=" + output), printed::toString);
    assertEquals(1, outputFiles().size());
    Path archive = outputFiles().getFirst();
    assertEquals(
        "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(archive)));
    return ReportFiles.unpack(Files.readAllBytes(archive));
  }

  @Test
  void secretsOfEveryFileAreMaskedInLogsAndCommandOutput() throws IOException {
    write(
        "ha.d/ha.cf",
        """
        node alice
        logfile ROOT/own/log
        stonith external/ipmi ROOT/ipmi
        fence_agent bob fence_x password=Zq7a password_script=ROOT/print
        """);
    write("ha.d/haresources", "alice Db::Zq7b director::web.cf floatip::ROOT/shop\n");
    Files.writeString(
        root.resolve("ha.d/authkeys"), "auth 1\n1 sha1 Zq7c\n", StandardCharsets.UTF_16);
    write("ha.d/authkeys.old", "1 sha1 Zq7d\n");
    write("ha.d/conf/web.cf", "\tpasswd = \"Zq7e\"\n");
    write("ha.d/conf/OCF/pgsql/main", "monitor_password=Zq7f\n");
    write("ha.d/resource.d/Db", "#!/bin/sh\nPGPASSWORD=Zq7g psql\n");
    write("ha.d/bmc-password", "Zq7h\n");
    write("ipmi", "bob 192.0.2.1 admin Zq7i\n");
    write("print", "#!/bin/sh\necho 'Zq7j'\n");
    write("shop", "token_file=ROOT/api\n");
    write("api", "Zq7k\n");
    write("etc/default/heartbeat", "https_proxy=http://a:Zq7l@proxy\n");
    String all = "abcdefghijkl".replaceAll("[a-z]", "Zq7$0 ");
    write("own/log", all);
    commands = _ -> new HaCommands.Output(0, all);

    Map<String, String> files = report(ExitCode.OK);

    assertNowhere(files, "Zq7");
    assertHas(files, "alice/logs/log", "*** ***1 ***");
    assertHas(files, "alice/check.txt", "*** ***1 ***");
    assertHas(files, "alice/config/authkeys", "auth 1\n1 sha1 ***\n");
    assertHas(files, "alice/config/conf/web.cf", "passwd = \"***\"");
    assertHas(files, "alice/config/conf/OCF/pgsql/main", "monitor_password=***");
    assertHas(files, "alice/config" + root + "/ipmi", "192.0.2.1 *** ***");
  }

  @Test
  void reportHasTheStatusOfADatabaseButNotItsPassword() throws IOException {
    String database = "primary::postgresql::15/main";
    write("ha.d/ha.cf", "node alice\n");
    write("ha.d/haresources", "alice 192.0.2.10 " + database + "\n");
    write("etc/postgresql/15/main/heartbeat.pgpass", "*:*:*:replicator:Zq7a\n");
    String status = database + ": every commit is on alice and bob\ncheck replica:15/main\n";
    commands = _ -> new HaCommands.Output(0, status);

    Map<String, String> files = report(ExitCode.OK);

    assertHas(files, "alice/status.txt", status);
    assertHas(files, "alice/config/haresources", database);
    assertNowhere(files, "Zq7");
  }

  @ParameterizedTest
  @CsvSource({"login,MISSING", "begin,MISSING", "status.txt,INCOMPLETE", "logs/,INCOMPLETE"})
  void lostNodeIsNamedAndTheOthersAreCollected(String step, String verdict) throws IOException {
    write("ha.d/ha.cf", "node Alice,bob\nnonsense\nwitness carol\n");
    lostAt = step;

    Map<String, String> files = report(ExitCode.DEGRADED);

    String message = "bob: connection lost\nbob: " + verdict;
    assertHas(files, "summary.txt", message);
    assertTrue(printed.toString().contains(message), printed::toString);
    assertEquals(verdict.equals("INCOMPLETE"), files.containsKey("bob/config/ha.cf"));
    assertHas(files, "carol/history.txt", "--since=7200s");
  }

  @Test
  void missingConfigurationAndFailingCommandsAreNoted() throws IOException {
    commands =
        _ -> {
          throw new IllegalStateException("Zq7");
        };

    Map<String, String> files = report(ExitCode.OK);

    assertHas(files, "summary.txt", "ha.cf names no nodes");
    assertHas(files, "summary.txt", "check.txt is missing");
    assertHas(files, "summary.txt", "found no log lines");
    assertNowhere(files, "Zq7");
  }

  @Test
  void existingFileIsKeptEvenIfItAppearsDuringTheCollection() throws IOException {
    Path file = output.resolve("report");
    try (ReportArchive archive = new ReportArchive(file, "report")) {
      Files.writeString(file, "mine", StandardOpenOption.CREATE_NEW);
      assertThrows(FileAlreadyExistsException.class, archive::commit);
    }

    assertEquals(ExitCode.FAILURE, run("--output=" + file));
    assertTrue(printed.toString().contains("it already exists"), printed::toString);
    assertEquals("mine", Files.readString(file));
    assertEquals(List.of(file), outputFiles());
  }

  @Test
  void invalidArgumentsWriteNothing() throws IOException {
    assertEquals(ExitCode.USAGE, run("--since=yesterday", "--output=" + output));
    assertEquals(ExitCode.FAILURE, run("--output=" + output.resolve("missing/report")));
    assertEquals(List.of(), outputFiles());
  }

  @Test
  void hangingSourceIsAbandoned() {
    LocalReports reports = reports(Duration.ZERO);

    NodeException failure =
        assertThrows(
            NodeException.class, () -> reports.callWithTimeout(new CompletableFuture<>()::get));

    assertEquals("no result within 0 s", failure.getMessage());
  }
}
