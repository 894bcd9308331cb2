package heartbeat4j.daemon.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.threads.ThreadShortage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RebootTest {
  @TempDir Path directory;

  @Test
  void commandThatFailsInAShortageIsRepeatedWithItsReason() throws IOException {
    String command =
        "cd '%s'; [ -e tried ] || { : >tried; exit 2; }; printenv HA_REASON >reason; :";
    List<String> refusals = new ArrayList<>();

    try (var _ = ThreadShortage.of("reserve")) {
      Reboot reboot = new Reboot(command.formatted(directory));
      assertInstanceOf(Outcome.Done.class, reboot.rebootNow("db's $stop", refusals::add));
    }

    assertEquals(1, refusals.size());
    assertEquals("db's $stop\n", Files.readString(directory.resolve("reason")));
  }

  @Test
  void onlyTheDefaultCommandIsPrecededByAnEmergencyReset() {
    assertEquals(
        "echo b >/proc/sysrq-trigger; /sbin/reboot -n -f -f",
        new Reboot("").bypassingDrivers().command());
    assertEquals("exit 2", new Reboot("exit 2").bypassingDrivers().command());
  }

  @Test
  void commandThatFailsOnAHealthyHostIsNotRepeated() {
    assertEquals(
        new Outcome.Failed("exit 2 exited with code 2"),
        new Reboot("exit 2").rebootNow("test", Assertions::fail));
  }
}
