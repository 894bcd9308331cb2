package heartbeat4j.tools.migrate.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the specification of the keepalived import names every imported VRRP keyword. */
class KeepalivedPageTest {
  @Test
  void pageNamesEveryImportedKeyword() throws IOException {
    String page = Files.readString(Path.of("src/site/markdown/specification/keepalived-import.md"));

    List<String> missing =
        List.of("file", "vrrp_script", "vrrp_track_process", "track_file", "vrrp_instance").stream()
            .flatMap(block -> KnownKeywords.importedKeywords(block).stream())
            .distinct()
            .filter(word -> !page.contains(word))
            .toList();

    assertEquals(List.of(), missing);
  }
}
