package heartbeat4j;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.file.PathUtils;

/** The files that the releases have written; test/resources/stored-data describes them. */
public final class StoredData {
  private static final Path ROOT = Path.of("test/resources/stored-data");

  private StoredData() {}

  /** Copies the files of a scenario, because a reader may change them, and returns the target. */
  public static Path copy(int format, String scenario, Path target) throws IOException {
    try (var releases = Files.newDirectoryStream(ROOT, format + "-*")) {
      PathUtils.copyDirectory(releases.iterator().next().resolve(scenario), target);
    }
    return target;
  }
}
