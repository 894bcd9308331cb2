package heartbeat4j.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MountSettingsReaderTest {
  @TempDir Path directory;

  private Optional<MountSettings> read(String resource) {
    return new MountSettingsReader(Map.of("HA_DIR", directory.toString()))
        .read(Resource.parse(resource));
  }

  @ParameterizedTest
  @CsvSource({
    "UUID=1a-2b, /dev/disk/by-uuid/1a-2b",
    "-U1a-2b, /dev/disk/by-uuid/1a-2b",
    "--uuid=1a-2b, /dev/disk/by-uuid/1a-2b",
    "LABEL=\"my data\", /dev/disk/by-label/my\\x20data",
    "-L data, /dev/disk/by-label/data",
    "--label data, /dev/disk/by-label/data",
    "PARTUUID=01-02, /dev/disk/by-partuuid/01-02"
  })
  void tagHasSeveralSpellings(String source, String link) {
    assertEquals(link, new MountSettings(source, "/srv", "", "").tag().orElseThrow().link());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Filesystem::nas:/export::/srv::nfs",
        "Filesystem:://nas/share::/srv::cifs",
        "Filesystem::tmpfs::/srv::tmpfs",
        "Filesystem::LABEL=shared::/srv::gfs2",
        "Filesystem::/dev/no-such-disk::/::ext4",
        "Filesystem::LABEL=data",
        "OCF::Filesystem::missing"
      })
  void resourceWithoutADeviceOfItsOwnIsNotChecked(String resource) {
    assertEquals(Optional.empty(), read(resource));
  }

  @Test
  void parameterFileIsShellCodeAndItsDirectoryIsResolved() throws IOException {
    Path real = Files.createDirectory(directory.resolve("real")).toRealPath();
    Files.createSymbolicLink(directory.resolve("link"), real);
    Files.writeString(
        Files.createDirectories(directory.resolve("conf/OCF/Filesystem")).resolve("data"),
        """
        echo noise
        export OCF_RESKEY_device="LABEL=$instance"
        directory=$HA_DIR/link/
        options=noatime,subvol=db
        """);

    MountSettings settings = read("OCF::heartbeat::Filesystem::data").orElseThrow();

    assertEquals(
        new MountSettings("LABEL=data", real.toString(), "", "noatime,subvol=db"), settings);
    assertTrue(settings.isSubvolume());
  }

  @Test
  void dropInOverridesTheFileOfAMountUnit() {
    String text =
        """
        [Mount]
        What=/dev/sdb1
        #What=/dev/sdc1
        Options=ro
        # /etc/systemd/system/srv-a\\x2db.mount.d/override.conf
        [Mount]
        Options = rbind
        """;

    MountSettings settings = MountSettingsReader.parseUnit("srv-a\\x2db", text);

    assertEquals(new MountSettings("/dev/sdb1", "/srv/a-b", "", "rbind"), settings);
    assertTrue(settings.isBind());
  }
}
