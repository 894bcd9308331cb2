package heartbeat4j.tools.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The names that shell completion takes from the status JSON, on whose key order it depends. */
class CompletionNamesTest {
  @TempDir Path directory;

  @Test
  void groupsAreOfferedWithTheirLabelsAndUnambiguousServices() throws IOException {
    StatusEditor status =
        new StatusEditor()
            .group("primary", "192.0.2.10/24 192.0.2.12 nginx MailTo::root")
            .group("secondary", "IPaddr2::192.0.2.11 mysql::secret MailTo::root")
            .set("groups.0.label", "web");

    assertEquals(
        List.of("192.0.2.10/24", "IPaddr2::192.0.2.11", "mysql", "nginx", "web"),
        complete("_heartbeat_groups", status.document()));
  }

  @Test
  void databaseIsOfferedByItsShortNames() throws IOException {
    StatusEditor status =
        new StatusEditor().group("primary", "192.0.2.10 primary::postgresql::15/main");

    assertEquals(
        List.of("15/main", "192.0.2.10", "postgresql", "postgresql::15/main"),
        complete("_heartbeat_groups", status.document()));
  }

  @Test
  void witnessIsNoTargetOfAMove() throws IOException {
    StatusDocument status = new StatusEditor().set("nodes.0.witness", "true").document();

    assertEquals(List.of("secondary"), complete("_heartbeat_owners", status));
  }

  @Test
  void pingNodeIsNoTargetOfAMove() throws IOException {
    assertEquals(
        List.of("primary", "secondary"), complete("_heartbeat_owners", StatusFixture.healthy()));
  }

  private List<String> complete(String function, StatusDocument status) throws IOException {
    try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.bind(UnixDomainSocketAddress.of(directory.resolve("control")));
      String script = "ha() { echo \"$STATUS\"; }; . src/build/completion-names.sh; " + function;
      ProcessBuilder shell = new ProcessBuilder("bash", "-c", script).redirectErrorStream(true);
      shell.environment().put("HA_RUN_DIR", directory.toString());
      shell.environment().put("STATUS", StatusJson.write(status));
      return new String(shell.start().getInputStream().readAllBytes(), UTF_8)
          .lines()
          .sorted()
          .toList();
    }
  }
}
