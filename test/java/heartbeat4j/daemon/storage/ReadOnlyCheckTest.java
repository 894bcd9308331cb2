package heartbeat4j.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.storage.Mount;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadOnlyCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                | ext4     | rw,rw,errors=remount-ro              | false
          errors=remount-ro | ext4     | rw,ro,errors=remount-ro              | true
          ''                | ext4     | rw,rw,errors=remount-ro,emergency_ro | true
          noatime           | ocfs2    | ro,noatime,rw                        | true
          noatime,ro        | ext4     | ro,noatime,ro                        | false
          noatime -r        | ext4     | ro,noatime,ro                        | false
          ''                | squashfs | ro,ro                                | false
          bind              | ext4     | ro,ro                                | false
          bind              | ext4     | rw,rw,emergency_ro                   | true
          """)
  void theTopmostMountFailsIfItIsReadOnlyWithoutBeingConfiguredSo(
      String configured, String type, String actual, boolean fails) {
    List<Mount> table =
        List.of(
            new Mount("0:40", "/srv", "tmpfs", "hidden", "ro,ro", ""),
            new Mount("8:17", "/srv", type, "/dev/sdb1", actual, ""),
            new Mount("8:33", "/srv/archive", "ext4", "/dev/sdc1", "ro,ro", ""));
    MountSettings settings = new MountSettings("/dev/sdb1", "/srv", "", configured);

    assertEquals(fails, ReadOnlyCheck.findFailure(settings, table, _ -> false).isPresent());
    assertEquals(Optional.empty(), ReadOnlyCheck.findFailure(settings, table, _ -> true));
  }
}
