package heartbeat4j.tools.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileStoreTest {
  @ParameterizedTest
  @CsvSource({
    "../../init.d/web, srv/init.d/web",
    "../scripts/web, ha.d/scripts/web",
    "other, ha.d/resource.d/other"
  })
  void relativeLinkIsResolvedInItsRealDirectory(
      String target, String expected, @TempDir Path temporary) throws IOException {
    Path root = temporary.toRealPath();
    Path scripts = Files.createDirectories(root.resolve("srv/cluster/resource.d"));
    Path directory = Files.createSymbolicLink(root.resolve("ha.d"), scripts.getParent());
    Files.createSymbolicLink(scripts.resolve("web"), Path.of(target));

    NodeFile link = new FileStore(directory).read("resource.d/web");

    assertEquals(root.resolve(expected).toString(), link.text());
  }
}
