package heartbeat4j.tools.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.tools.FakeDaemon;
import heartbeat4j.tools.remote.Services;
import heartbeat4j.tools.remote.Session;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The parts of a node's services that the in-process cluster does not reach. */
class LocalServicesTest {
  @Test
  @Timeout(120)
  void probeReceivesOnAFreePortAndReleasesIt() throws IOException {
    try (Session session =
        Session.inProcess("bob", new Services().with(UdpProbe.class, new LocalUdpProbe()))) {
      UdpProbe probe = session.service(UdpProbe.class);
      int port;
      try (DatagramSocket other = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
        port = other.getLocalPort();
        assertFalse(probe.listen(port));
      }
      probe.close();
      assertTrue(probe.listen(port));

      probe.send("127.0.0.1", port, "text");

      List<String> received = probe.receive();
      while (received.isEmpty() && !Thread.currentThread().isInterrupted()) {
        received = probe.receive();
      }
      assertEquals(List.of("text"), received);
      probe.close();
      assertTrue(probe.listen(port));
    }
  }

  @ParameterizedTest
  @CsvSource({"busy, true", "repeat the reload afterwards, false"})
  void refusalIsTemporaryByItsFlag(String reason, boolean temporary, @TempDir Path run)
      throws IOException {
    RuntimePaths paths = RuntimePaths.of(Map.of("HA_RUN_DIR", run.toString()));
    NodeControl control = new LocalNodeControl(paths);

    try (FakeDaemon _ =
            FakeDaemon.answering(
                paths.controlSocket(), new ControlAnswer.Refused(reason, temporary));
        Session session =
            Session.inProcess("bob", new Services().with(NodeControl.class, control))) {
      NodeControl remote = session.service(NodeControl.class);

      assertEquals(Optional.of(new ControlResult.Refused(reason, temporary)), remote.tryReload());
    }
  }

  @Test
  void onlyAnUnchangedCopyCountsAsASample(@TempDir Path root) throws IOException {
    Path sample = Files.writeString(root.resolve("sample"), "a");

    assertTrue(LocalNodeFiles.isCopyOf(sample, Files.copy(sample, root.resolve("copy"))));
    assertFalse(LocalNodeFiles.isCopyOf(sample, Files.writeString(root.resolve("copy"), "b")));
    assertFalse(LocalNodeFiles.isCopyOf(sample, sample));
  }
}
