package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.StoredData;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The markers of running groups that each release has left for its successor. */
class StoredGroupMarkersTest {
  private static final List<Group> RUNNING =
      List.of(
          group("198.51.100.100/24/eth0", "primary 198.51.100.100/24/eth0 Svc::p"),
          group("Svc::q", "primary Svc::q Svc::r"));

  /** Only the first format has empty markers, and needs haresources. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void runningGroupsKeepTheirResources(int format, @TempDir Path directory) throws IOException {
    Path markers = StoredData.copy(format, "node", directory).resolve("groups");

    assertEquals(RUNNING, new GroupMarkerFiles(markers).readAll(format == 1 ? RUNNING : List.of()));
  }

  private static Group group(String name, String line) {
    return Group.parse(new GroupName(name), line).orElseThrow();
  }
}
