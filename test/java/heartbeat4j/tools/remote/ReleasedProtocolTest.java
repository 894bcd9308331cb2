package heartbeat4j.tools.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.live.lab.PreviousRelease;
import heartbeat4j.tools.agent.HostInspection;
import heartbeat4j.tools.agent.NodeChecks;
import heartbeat4j.tools.agent.NodeControl;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.agent.NodePostgresql;
import heartbeat4j.tools.agent.NodeReplication;
import heartbeat4j.tools.agent.NodeSettings;
import heartbeat4j.tools.agent.UdpProbe;
import heartbeat4j.tools.report.NodeReports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The names of Java methods, record components and constants are the names on the wire, so none of
 * the previous release may change. The file has the output of {@link WireFormat} for that release.
 */
class ReleasedProtocolTest {
  private static final List<String> ROOTS =
      Stream.of(
              Services.Call.class,
              Services.Reply.class,
              HaCommands.class,
              HostInspection.class,
              NodeChecks.class,
              NodeControl.class,
              NodeFiles.class,
              NodePostgresql.class,
              NodeReplication.class,
              NodeReports.class,
              NodeSettings.class,
              UdpProbe.class)
          .map(Class::getName)
          .toList();

  @Test
  void everyNameAndTypeOfTheReleaseIsKept() throws IOException, ClassNotFoundException {
    List<String> released =
        Files.readAllLines(
            Path.of("test/resources/ssh-protocol", PreviousRelease.VERSION + ".txt"));
    Set<String> present = WireFormat.of(ROOTS);

    assertFalse(released.isEmpty());
    assertEquals(List.of(), released.stream().filter(it -> !present.contains(it)).toList());
  }
}
