package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupMarkerFilesTest {
  @TempDir private Path directory;

  private static Group group(String line) {
    return Group.parse(new GroupName(line.split(" ")[1]), line).orElseThrow();
  }

  @Test
  void markerRestoresTheGroupRegardlessOfTheCurrentHaresources() {
    Group web = group("alice 192.0.2.10/24/eth0 Filesystem::/dev/sda1::/data nginx");
    assertEquals(Optional.empty(), new GroupMarkerFiles(directory).write(web));

    assertEquals(
        List.of(web), new GroupMarkerFiles(directory).readAll(List.of(group("alice mail"))));

    new GroupMarkerFiles(directory).remove(web.name());
    assertEquals(List.of(), new GroupMarkerFiles(directory).readAll(List.of()));
  }

  /** Older daemons have left files without content. */
  @Test
  void emptyMarkerResolvesToItsConfiguredLineOrToASingleResource() throws IOException {
    Files.createFile(directory.resolve("192%2E0%2E2%2E10"));
    Group web = group("alice 192.0.2.10 nginx");

    assertEquals(List.of(web), new GroupMarkerFiles(directory).readAll(List.of(web)));
    assertEquals(
        "nobody 192.0.2.10",
        new GroupMarkerFiles(directory).readAll(List.of()).getFirst().toHaresourcesLine());
  }
}
