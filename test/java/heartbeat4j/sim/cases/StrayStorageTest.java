package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.sim.scenarios.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The kinds of storage that are searched for stray copies, and the lines in which they appear. */
class StrayStorageTest {
  private static final String DISK = "Filesystem::/dev/sdb::/data";
  private static final List<String> OK = List.of("alice says OK", "bob says OK");

  @ParameterizedTest
  @ValueSource(
      strings = {
        DISK,
        "OCF::Filesystem::data",
        "OCF::heartbeat::LVM-activate::vg",
        "data.mount",
        "LVM::vg",
        "drbddisk::r0"
      })
  void everyKindOfStorageIsStillSearchedWhenServicesNoLongerAre(String storage) {
    assertEquals(OK, verdictsAfterStopOfCopy("group alice 192.0.2.10 " + storage + " db", storage));
  }

  @ParameterizedTest
  @CsvSource({
    "group alice DISK db",
    "group alice 192.0.2.10 db DISK",
    "group alice 192.0.2.10 DISK db; monitor_url db 192.0.2.10 5 2 1",
    "group alice 192.0.2.10 DISK db; group alice 192.0.2.11 DISK web",
    "group alice 192.0.2.10 DISK db; group alice 192.0.2.11 Filesystem::/dev/sdb::/logs"
  })
  void storageIsFoundInAnyLine(String settings) {
    assertEquals(OK, verdictsAfterStopOfCopy(settings.replace("DISK", DISK), DISK));
  }

  @ParameterizedTest
  @ValueSource(strings = {"drbd", "OCF::linbit::drbd::r0"})
  void drbdSecondaryIsNoStrayCopy(String resource) {
    String script =
        """
        group alice 192.0.2.10 %1$s db
        > start alice
        > start bob
        > run 10s
        > by-hand %1$s on bob
        > run 40s
        > assert order bob start %1$s
        > verdict
        """;

    assertEquals(OK, verdicts(script.formatted(resource)));
  }

  @Test
  void monitoredDrbdSecondaryIsNotStopped() {
    String script =
        """
        group alice 192.0.2.10 drbd db
        monitor 192.0.2.10 5 2 1
        > start alice
        > start bob
        > run 3s
        > by-hand drbd on bob
        > run 20s
        > assert order bob start drbd
        > verdict
        """;

    assertEquals(List.of("alice says CRITICAL", "bob says CRITICAL"), verdicts(script));
  }

  /** Bob has the disk of its own line mounted, so the status of alice's line would find it. */
  @ParameterizedTest
  @ValueSource(strings = {DISK, "Filesystem::/dev/sdc::/data/"})
  void storageThatAnotherLineHasMountedIsNotSearched(String other) {
    String script =
        """
        group alice 192.0.2.10 %1$s
        group bob 192.0.2.11 %2$s
        > start alice
        > start bob
        > run 10s
        > by-hand %1$s on bob
        > run 40s
        > assert order bob start %1$s
        > verdict
        """;

    assertEquals(OK, verdicts(script.formatted(DISK, other)));
  }

  private static List<String> verdictsAfterStopOfCopy(String settings, String storage) {
    return verdicts(
        """
        auth crc
        %1$s
        > start alice
        > start bob
        > run 400s
        > by-hand %2$s on bob
        > run 35s
        > assert hosts %2$s alice, alice+bob, alice
        > verdict
        """
            .formatted(settings.replace("; ", "\n"), storage));
  }

  private static List<String> verdicts(String script) {
    return Scenario.play(script.lines().toList()).stream()
        .map(String::strip)
        .filter(it -> it.matches("\\w+ says [A-Z]+"))
        .toList();
  }
}
