package heartbeat4j.migrate.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The page on the way from keepalived names every word of VRRP that is taken over. */
class KeepalivedPageTest {
    @Test
    void pageNamesEveryWordThatIsTakenOver() throws IOException {
        String page = Files.readString(Path.of("src/site/markdown/from-keepalived.md"));

        List<String> missing =
                List.of("file", "vrrp_script", "vrrp_track_process", "track_file", "vrrp_instance")
                        .stream()
                        .flatMap(block -> KnownKeywords.imported(block).stream())
                        .distinct()
                        .filter(word -> !page.contains(word))
                        .toList();

        assertEquals(List.of(), missing);
    }
}
