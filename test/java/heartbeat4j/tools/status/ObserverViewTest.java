package heartbeat4j.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.FakeDaemon;
import heartbeat4j.tools.common.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObserverViewTest {
  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();

  private ExitCode show(StatusDocument document) throws IOException {
    Path socket = directory.resolve("observe");
    try (FakeDaemon _ = FakeDaemon.showing(socket, document)) {
      PrintWriter writer = new PrintWriter(out);
      return StatusQuery.show(
          ControlClient.endpointAt(socket),
          writer,
          writer,
          new StatusOptions(StatusOptions.Format.SHORT, Optional.empty(), false));
    }
  }

  @Test
  void observedStateIsShownWithThePredictedPlacement() throws IOException {
    assertEquals(ExitCode.DEGRADED, show(StatusFixture.observed(List.of("nobody has it"))));

    assertEquals(
        """
        third is observing (sends no packets, starts no resources), no hand-over
        heartbeat 5.0.0 (heartbeat4j), pid 4711, auto_failback off

        NODE       STATE   HOLDS  LAST SEEN  LINKS
        primary    active  none   0.4 s ago  eth0 up
        secondary  active  -      0.4 s ago  eth0 up

        GROUP       ANNOUNCED BY  PREFERS    HEARTBEAT4J WOULD  REASON
        192.0.2.10  unknown       primary    run it on primary  nobody holds it
        192.0.2.11  unknown       secondary  wait               nobody holds it

        LAST DECISIONS
          60 s ago: node secondary: is dead
            why: it was silent

        Different from heartbeat4j
          nobody has it
        """,
        out.toString());
  }

  @Test
  void clusterWithoutDifferencesIsOk() throws IOException {
    assertEquals(ExitCode.OK, show(StatusFixture.observed(List.of())));
  }

  @Test
  void observationSurvivesAJsonRoundTrip() {
    StatusDocument document = StatusFixture.observed(List.of("one", "two"));

    assertEquals(new StatusJson.Read.Valid(document), StatusJson.read(StatusJson.write(document)));
  }
}
