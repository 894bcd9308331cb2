package heartbeat4j.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalHoursTest {
  @TempDir private Path directory;

  private Path zone(String name) throws IOException {
    Path file = directory.resolve("zoneinfo").resolve(name);
    Files.createDirectories(file.getParent());
    return Files.createFile(file);
  }

  @Test
  void timeZoneChangeIsPickedUpWithoutARestart() throws IOException {
    Path link = directory.resolve("localtime");
    Files.createSymbolicLink(link, zone("Asia/Tokyo"));
    assertEquals(ZoneId.of("Asia/Tokyo"), LocalHours.readTimeZone(link));

    Files.delete(link);
    Files.createSymbolicLink(link, zone("Europe/Berlin"));

    assertEquals(ZoneId.of("Europe/Berlin"), LocalHours.readTimeZone(link));
  }

  @Test
  void unknownZoneFallsBackToTheJvmDefault() throws IOException {
    Path copy = Files.createFile(directory.resolve("localtime"));

    assertEquals(ZoneId.systemDefault(), LocalHours.readTimeZone(copy));
    assertEquals(ZoneId.systemDefault(), LocalHours.readTimeZone(directory.resolve("none")));
    assertEquals(ZoneId.systemDefault(), LocalHours.readTimeZone(zone("posix/Nowhere")));
  }
}
