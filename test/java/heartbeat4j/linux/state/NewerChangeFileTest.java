package heartbeat4j.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ChangeSummary;
import heartbeat4j.protocol.model.step.NewerChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the file in which an outdated node remembers the change that it has missed. */
class NewerChangeFileTest {
  @TempDir Path directory;
  private final List<String> errors = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nextDaemonReadsWhatWasStoredOrCleared(boolean caughtUp) {
    ChangeSummary summary = ChangeSummary.parse("new old lines settings a,b f=1").orElseThrow();
    Optional<NewerChange> change =
        Optional.of(new NewerChange("old", NodeName.of("bob"), summary, caughtUp));

    open().storeAsync(change);
    assertEquals(change, open().lastStored());
    open().storeAsync(Optional.empty());

    assertEquals(Optional.empty(), open().lastStored());
    assertEquals(List.of(), errors);
  }

  @Test
  void damagedFileIsReportedWithItsRemedy() throws IOException {
    Files.writeString(directory.resolve("newer_change"), "missed old bob\n");

    assertEquals(Optional.empty(), open().lastStored());
    assertTrue(errors.getFirst().contains("run ha apply"), errors::toString);
  }

  private NewerChangeFile open() {
    return new NewerChangeFile(directory, Runnable::run, errors::add);
  }

  /** Its checksums may depend on a password. */
  @Test
  void fileIsPrivateEvenIfAnOlderReleaseHasWrittenIt() throws IOException {
    Path path = Files.writeString(directory.resolve("newer_change"), "");
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));

    NewerChangeFile file = new NewerChangeFile(directory, Runnable::run, _ -> {});
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));

    file.storeAsync(Optional.empty());
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
  }
}
