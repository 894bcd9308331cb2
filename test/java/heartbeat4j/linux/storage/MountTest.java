package heartbeat4j.linux.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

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
            new Mount("254:0", "/", "ext4", "/dev/vda", "rw,relatime,rw"),
            new Mount("0:41", "/srv/my $data\\", "btrfs", "/dev/sdb1", "rw,rw,subvol=/a"),
            new Mount("0:42", "/run/x", "tmpfs", "", "rw,rw")),
        Mount.parseTable(table));
  }

  @Test
  void networkFileSystemHasNoDevice() {
    assertEquals(
        Optional.empty(), BlockDevice.of(new Mount("0:50", "/srv", "nfs4", "nas:/srv", "rw")));
  }

  @Test
  void deviceNumbersAboveOneByteAreSplitAsByTheKernel() {
    assertEquals("259:70000", BlockDevice.formatNumber(0x11110370L));
  }
}
