package heartbeat4j.tools.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Unpacks a report for a test. */
public final class ReportFiles {
  private ReportFiles() {}

  /** The text of each file, by its name below the archive's directory. */
  public static Map<String, String> unpack(byte[] archive) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (var tar =
        new TarArchiveInputStream(new GZIPInputStream(new ByteArrayInputStream(archive)))) {
      for (var entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        files.put(entry.getName().split("/", 2)[1], new String(tar.readAllBytes(), UTF_8));
      }
    }
    return files;
  }

  public static void assertHas(Map<String, String> files, String name, String text) {
    String content = files.getOrDefault(name, "");
    assertTrue(
        content.contains(text),
        () -> "%s lacks %s: %s in %s".formatted(name, text, content, files.keySet()));
  }

  public static void assertNowhere(Map<String, String> files, String secret) {
    files.forEach(
        (name, text) -> assertFalse((name + text).contains(secret), () -> name + ": " + text));
  }
}
