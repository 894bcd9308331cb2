package heartbeat4j.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.StoredData;
import heartbeat4j.linux.storage.BlockDevice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The records of mounted devices that each release has written. */
class StoredMountsTest {
  @ParameterizedTest
  @ValueSource(ints = {6, 7})
  void mountKeepsItsDevice(int format, @TempDir Path directory) throws IOException {
    MountRecords records =
        new MountRecords(StoredData.copy(format, "mount", directory).resolve("mounts"));

    BlockDevice device = new BlockDevice("259:0", "11", "/dev/shm/disk");
    assertEquals(
        List.of(
            new MountRecords.Entry(
                "Filesystem::/dev/shm/disk::/run/data::ext4", device, "/run/data", "259:0")),
        records.matching(_ -> true));
  }
}
