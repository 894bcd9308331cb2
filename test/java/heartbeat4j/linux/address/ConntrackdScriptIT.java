package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The resource Conntrackd, with a mock of conntrackd that acts as its daemon and its client. */
@Tag("lab")
class ConntrackdScriptIT extends ScriptNetwork {
  private static final String MOCK =
      """
      case $* in
          *-c) echo "$*" >>%s; [ "$2" != /broken ] ;;
          *) echo started; read -r _ ;;
      esac
      """;

  private final List<Process> daemons = new ArrayList<>();
  private Path commits;

  @BeforeEach
  void installMock() throws Exception {
    commits = Files.createFile(directory.resolve("commits"));
    environment = new HashMap<>(Map.of("HA_RSCTMP", directory.toString()));
    environment.putAll(ScriptCall.installStub(directory, "conntrackd", MOCK.formatted(commits)));
  }

  @AfterEach
  void endDaemons() {
    daemons.forEach(Process::destroyForcibly);
  }

  @Test
  void startCommitsEachInstanceOfThisNetworkWithItsOwnFile() throws Exception {
    startDaemon(namespacePrefix(), "-d");
    startDaemon(namespacePrefix(), "-d", "-C", "/etc/second firewall.conf");
    startDaemon(List.of("unshare", "--net"), "-C", "/container.conf");

    assertExit(0, "1", "start");

    assertEquals(
        List.of("-C /etc/conntrackd/conntrackd.conf -c", "-C /etc/second firewall.conf -c"),
        Files.readAllLines(commits));
  }

  @Test
  void failedCommitIsReportedAndDoesNotFailTheStart() throws Exception {
    assertTrue(assertExit(0, "1", "start").contains("conntrackd does not run"));
    startDaemon(namespacePrefix(), "-C", "/broken");

    assertTrue(assertExit(0, "2", "start").contains("-C /broken -c\" has failed"));
  }

  @Test
  void eachNameRunsFromItsStartUntilItsStop() throws Exception {
    assertExit(0, "1", "start");
    assertExit(0, "1", "status");
    assertExit(3, "status");

    assertExit(0, "1", "stop");

    assertExit(3, "1", "status");
    assertExit(0, "1", "stop");
  }

  private void startDaemon(List<String> prefix, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("env", "PATH=" + environment.get("PATH"), "conntrackd"));
    command.addAll(List.of(arguments));
    daemons.add(new ProcessBuilder(command).start());
    assertEquals("started", daemons.getLast().inputReader().readLine());
  }

  private String assertExit(int expected, String... arguments) throws Exception {
    ScriptCall call = script("Conntrackd", arguments);
    assertEquals(expected, call.exitCode(), call.output());
    return call.output();
  }
}
