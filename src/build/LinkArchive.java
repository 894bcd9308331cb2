import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * Converts a table of symbolic links into a tar archive, because an assembly descriptor cannot
 * declare links. The links become relative, as Debian Policy 10.5 requires.
 */
final class LinkArchive {
  private LinkArchive() {}

  static void write(Path table, Path output) throws IOException {
    try (var archive = new TarArchiveOutputStream(Files.newOutputStream(output))) {
      for (String line : Files.readAllLines(table)) {
        if (!line.isBlank() && !line.startsWith("#")) {
          archive.putArchiveEntry(parseLink(line));
          archive.closeArchiveEntry();
        }
      }
    }
  }

  private static TarArchiveEntry parseLink(String line) {
    String[] fields = line.strip().split("\\s+");
    if (fields.length != 2) {
      throw new IllegalArgumentException("expected a link and its target: " + line);
    }
    TarArchiveEntry link = new TarArchiveEntry(fields[0], TarConstants.LF_SYMLINK);
    link.setLinkName(Path.of(fields[0]).getParent().relativize(Path.of(fields[1])).toString());
    link.setNames("root", "root");
    link.setMode(0777);
    return link;
  }
}
