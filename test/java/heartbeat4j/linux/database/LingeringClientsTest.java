package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.database.server.LingeringClients;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LingeringClientsTest {
  private static final int SERVER = 5432;

  @Test
  void clientIsUnreachableAfterThreeUnansweredRetransmissionsOrProbes() {
    List<String> connections =
        List.of(
            connection(SERVER, 40001, 2, 0),
            connection(SERVER, 40002, 3, 0),
            connection(SERVER, 40003, 0, 3),
            connection(SERVER, 40004, 10, 0));

    assertEquals(Set.of(40002, 40003, 40004), LingeringClients.findPorts(connections, SERVER));
  }

  @Test
  void connectionOfAnotherServerIsIgnored() {
    List<String> connections = List.of(connection(5433, 40001, 5, 0));

    assertEquals(Set.of(), LingeringClients.findPorts(connections, SERVER));
  }

  @Test
  void portThatAReachableClientAlsoUsesIsIgnored() {
    List<String> connections =
        List.of(connection(SERVER, 40001, 5, 0), connection(SERVER, 40001, 0, 0));

    assertEquals(Set.of(), LingeringClients.findPorts(connections, SERVER));
  }

  private static String connection(int local, int remote, int retransmissions, int probes) {
    return "   7: 056433C6:%04X 066433C6:%04X 01 00000078:00000000 01:0000002A %08X   101 %8d 47 2"
        .formatted(local, remote, retransmissions, probes);
  }
}
