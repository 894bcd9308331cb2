package heartbeat4j.linux.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MountTest {
  @Test
  void tableHasOptionalFieldsEscapesAndEmptySources() {
    String table =
        """
        32 2 254:0 / / rw,relatime - ext4 /dev/vda rw
        40 32 0:41 /a /srv/my\\040$data\\134 rw shared:1 master:2 - btrfs /dev/sdb1 rw,subvol=/a
        41 32 0:42 / /run/x rw - tmpfs  rw
        """;

    assertEquals(
        List.of(
            new Mount("254:0", "/", "ext4", "/dev/vda", "rw,relatime,rw", ""),
            new Mount("0:41", "/srv/my $data\\", "btrfs", "/dev/sdb1", "rw,rw,subvol=/a", ""),
            new Mount("0:42", "/run/x", "tmpfs", "", "rw,rw", "")),
        Mount.parseTable(table));
  }

  @ParameterizedTest
  @CsvSource({
    "a namespace that shares its mounts, 8:1 / / rw shared:1, /srv/data, true",
    "a unit with PrivateTmp, 8:1 / / rw shared:9 master:1, /srv/data, true",
    "a propagating volume of the host's root, 8:1 / /host rw master:1, /host/srv/data, true",
    "a private namespace, 8:1 / / rw, /srv/data, false",
    "a namespace that shares with others, 8:1 / / rw shared:9, /srv/data, false",
    "a propagating volume of the disk itself, 0:50 / / rw, /srv/data, false",
    "a bind mount elsewhere, 8:1 / / rw master:1, /volume, false",
    "a bind mount over the copy, 8:17 / /srv/data rw master:7, /srv/data, false"
  })
  void anUnmountReachesACopyOnlyThroughItsParent(
      String kind, String parent, String directory, boolean follows) {
    Mount original = mountBelow("8:1 / / rw shared:1", "/srv/data");

    assertEquals(follows, mountBelow(parent, directory).follows(original), kind);
  }

  private static Mount mountBelow(String parent, String directory) {
    String table = "2 1 %s - ext4 parent rw\n3 2 8:17 / %s rw master:7 - ext4 /dev/sdb1 rw\n";
    return Mount.parseTable(table.formatted(parent, directory)).getLast();
  }

  @Test
  void networkFileSystemHasNoDevice() {
    assertEquals(
        Optional.empty(), BlockDevice.of(new Mount("0:50", "/srv", "nfs4", "nas:/srv", "rw", "")));
  }

  @Test
  void deviceNumbersAboveOneByteAreSplitAsByTheKernel() {
    assertEquals("259:70000", BlockDevice.formatNumber(0x11110370L));
  }
}
