package heartbeat4j.balancer.nft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.VirtualService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerMarksTest {
  private static final String WEB = "virtual6 = [2001:db8::1]:80\n\treal6 = [2001:db8::2] masq\n";
  private static final String DNS =
      """
      virtual = 192.0.2.1:53
      \tprotocol = udp
      \tchecktype = on
      \treal = 192.0.2.18 masq
      """;

  @TempDir private Path directory;

  private static List<VirtualService> services(String text) {
    return ServerHealthTrackerTest.file(text).services();
  }

  @Test
  void assignmentsThatDependOnEarlierReloadsSurviveARestart() throws IOException {
    // These two servers compete for the same mark.
    List<VirtualService> now =
        services(WEB + DNS.replace("\treal", "\treal = 192.0.2.2 masq\n\treal"));
    ServerMarks reloaded = ServerMarks.NONE.withMarksFor(services(DNS)).withMarksFor(now);
    Path file = directory.resolve("marks");
    reloaded.write(file);

    ServerMarks restarted = ServerMarks.read(file).withMarksFor(now);

    for (VirtualService service : now) {
      assertEquals(reloaded.marksOf(service.virtual()), restarted.marksOf(service.virtual()));
      assertEquals(
          reloaded.serviceNumber(service.virtual()), restarted.serviceNumber(service.virtual()));
    }
  }

  @Test
  void onlyRemovedUdpServersLoseTheirFlowsAlsoAfterARestart() throws IOException {
    ServerMarks before = ServerMarks.NONE.withMarksFor(services(WEB + DNS));
    Path file = directory.resolve("marks");
    before.write(file);

    assertEquals(List.of(), ServerMarks.read(file).removedUdpMarks(before));
    assertEquals(
        List.copyOf(before.marksOf(services(DNS).getFirst().virtual()).values()),
        ServerMarks.read(file).removedUdpMarks(ServerMarks.NONE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "x",
        "-> 1000000000 192.0.2.1 80",
        "-> 1212153857 1.2 80",
        "-> 1212153857 ::1 99999"
      })
  void malformedFileIsRefused(String line) throws IOException {
    Path file = Files.writeString(directory.resolve("marks"), "1 mark 7\n" + line + "\n");

    assertThrows(IOException.class, () -> ServerMarks.read(file));
  }
}
