package heartbeat4j.tools.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.StoredData;
import heartbeat4j.daemon.control.RuntimePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The records and backups of {@code ha apply}, after a change that has added one line. */
class StoredChangesTest {
  private static final String ADDED = "script_timeout 10m\n";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7})
  void backupHasTheFormerFile(int format) throws IOException {
    try (LocalNodeFiles files = open(format)) {
      String text = files.lastBackup().orElseThrow().files().get("ha.cf").text();

      assertTrue(text.contains("node primary secondary\n"), text);
      assertFalse(text.contains(ADDED), text);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7})
  void recordHasTheChangeAndTheFilesBeforeAndAfterIt(int format) throws IOException {
    try (LocalNodeFiles files = open(format)) {
      FileHistory history = files.history();

      AppliedFiles applied = history.applied().orElseThrow();
      assertEquals("primary", applied.change().node());
      assertEquals(List.of("primary", "secondary"), applied.change().recipients());
      assertFalse(applied.change().undo());
      String haCf = applied.files().get("ha.cf").text();
      assertEquals(applied.previous().get("ha.cf").text() + ADDED, haCf);
      assertEquals("rw-------", applied.files().get("authkeys").mode());
      assertEquals(haCf, history.loaded().get("ha.cf").text());
      assertTrue(history.reloaded());
    }
  }

  private LocalNodeFiles open(int format) throws IOException {
    Path state = StoredData.copy(format, "apply", directory.resolve("lib"));
    Path configuration = Files.createDirectory(directory.resolve("ha.d"));
    return new LocalNodeFiles(
        RuntimePaths.of(
            Map.of(
                "HA_DIR", configuration.toString(),
                "HA_LIB_DIR", state.toString(),
                "HA_RUN_DIR", directory.resolve("run").toString())));
  }
}
