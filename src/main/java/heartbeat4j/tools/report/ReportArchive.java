package heartbeat4j.tools.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** A tar.gz file that only its owner can read, and that gets its name only when it is complete. */
final class ReportArchive implements Closeable {
  private static final int PRIVATE_FILE_MODE = 0100600;

  private final Path target;
  private final String directory;
  private final Path temporary;
  private final TarArchiveOutputStream tar;

  /** All files of the archive are below {@code directory}. */
  ReportArchive(Path target, String directory) throws IOException {
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(target.toString());
    }
    this.target = target;
    this.directory = directory;
    // Temporary files have mode 600.
    temporary = Files.createTempFile(target.toAbsolutePath().getParent(), ".ha-report", ".part");
    temporary.toFile().deleteOnExit();
    OutputStream file = Files.newOutputStream(temporary, LinkOption.NOFOLLOW_LINKS);
    tar =
        new TarArchiveOutputStream(
            new GZIPOutputStream(new BufferedOutputStream(file)), UTF_8.name());
    tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
  }

  /** Adds a file. No name can lead out of the archive's directory. */
  void add(String name, byte[] content) throws IOException {
    String safe = name.replaceAll("(?<![^/])\\.\\.(?![^/])|[\\p{Cntrl}\\\\]", "_");
    TarArchiveEntry entry = new TarArchiveEntry(directory + "/" + safe);
    entry.setMode(PRIVATE_FILE_MODE);
    entry.setSize(content.length);
    tar.putArchiveEntry(entry);
    tar.write(content);
    tar.closeArchiveEntry();
  }

  void commit() throws IOException {
    tar.close();
    try (FileChannel channel = FileChannel.open(temporary)) {
      channel.force(true);
    }
    try {
      // Unlike a rename, a link never replaces a file that has appeared in the meantime.
      Files.createLink(target, temporary);
    } catch (FileAlreadyExistsException e) {
      throw e;
    } catch (FileSystemException _) {
      // The file system has no hard links.
      Files.move(temporary, target);
    }
  }

  @Override
  public void close() throws IOException {
    try (tar) {
      Files.deleteIfExists(temporary);
    }
  }
}
