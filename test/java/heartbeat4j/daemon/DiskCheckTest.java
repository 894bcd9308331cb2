package heartbeat4j.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.protocol.model.status.StatusDocument.Helper;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Each fault that only a starting daemon accepts is in its status. */
class DiskCheckTest {
  private static final String SCRIPTS = "/etc/ha.d/resource.d/";

  private final FakeHostFacts host = new FakeHostFacts();

  private Optional<Helper> row(String directive, String lines) {
    return DiskCheck.hazardRow(
        TestConfig.validate(TestConfig.HA_CF + directive + "\n", host, lines + "\n"));
  }

  @Test
  void scriptThatAnotherUserCanChangeIsReportedByItsLine() {
    assertEquals(Optional.empty(), row("", "primary httpd"));

    host.entries.put(SCRIPTS + "httpd", FakeHostFacts.entry(0100757, "root", "root"));

    Helper row = row("", "primary httpd").orElseThrow();
    assertEquals(Optional.of(Code.CONFIGURATION_UNSAFE), row.code());
    assertEquals("haresources has an error in line 1", row.reason());
  }

  @Test
  void wrongArgumentOfABundledScriptIsReported() throws IOException {
    host.scripts.add("Delay");
    host.fileContents.put(SCRIPTS + "Delay", Files.readString(Path.of("resources.d", "Delay")));

    assertEquals(
        Optional.of(Code.CONFIGURATION_UNSAFE), row("", "primary Delay::5s").flatMap(Helper::code));
  }

  @Test
  void unknownUserIsReported() {
    assertEquals(
        Optional.of(Code.CONFIGURATION_UNSAFE),
        row("notify_master user=pager pidof httpd", "primary httpd").flatMap(Helper::code));
  }

  @Test
  void storageConflictIsLeftToItsOwnRow() {
    assertEquals(Optional.empty(), row("", "primary httpd LVM::data\nsecondary Delay LVM::data"));
  }
}
