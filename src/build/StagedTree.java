import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Reads the files of the Debian package, from which the RPM and the archive are made too. */
final class StagedTree {
  private static final List<String> ARCHIVES = List.of("deb-files.tar", "deb-links.tar");

  private static final List<String> DEBIAN_ONLY =
      List.of(
          "/usr/share/doc/heartbeat4j/changelog.gz", "/usr/share/lintian/overrides/heartbeat4j");

  /** A file or link; each format derives the directories. */
  sealed interface Entry {
    /** The absolute path on the installed host. */
    String path();
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  record File(String path, int mode, byte[] content) implements Entry {}

  record Link(String path, String target) implements Entry {}

  private StagedTree() {}

  /** Returns the entries sorted by path. */
  static List<Entry> read(Path target) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (String name : ARCHIVES) {
      var in = new BufferedInputStream(Files.newInputStream(target.resolve(name)));
      try (var archive = new TarArchiveInputStream(in)) {
        for (TarArchiveEntry entry; (entry = archive.getNextEntry()) != null; ) {
          // Only Debian's zsh searches vendor-completions.
          String path = "/" + entry.getName().replace("vendor-completions", "site-functions");
          if (entry.isSymbolicLink()) {
            entries.add(new Link(path, entry.getLinkName()));
          } else if (!entry.isDirectory() && !DEBIAN_ONLY.contains(path)) {
            entries.add(new File(path, entry.getMode() & 0777, archive.readAllBytes()));
          }
        }
      }
    }
    entries.sort(Comparator.comparing(Entry::path));
    return entries;
  }
}
