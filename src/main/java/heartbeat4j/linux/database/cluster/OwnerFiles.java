package heartbeat4j.linux.database.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.FileUser;
import heartbeat4j.linux.PinnedPath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and changes files as a cluster's owner, who can redirect each of their paths. It opens only
 * regular files and directories, so that no access waits for anything but the disk.
 *
 * <p>Some layouts keep a file of the cluster in a place of root. If the owner is refused there,
 * root repeats the last step, on the file or directory that the owner has looked up.
 *
 * @param rootPlaces the entries that root may create, rename and delete for the owner
 */
public record OwnerFiles(FileUser user, Places rootPlaces) {
  /** Reading a larger file fails; the daemon's heap has only 48 MiB. */
  private static final int FILE_BYTES_MAX = 1 << 20;

  private static final int LINES_MAX = 50_000;

  /** A listing that needs more memory fails. It suffices for 100,000 segments of the log. */
  private static final int LISTING_BYTES_MAX = 12 << 20;

  private static final int ENTRY_OVERHEAD_BYTES = 56;

  /** A set of paths without symbolic links. */
  public interface Places {
    Places NONE = _ -> false;

    boolean contains(Path realPath) throws IOException;
  }

  private interface Step<T> {
    T run(Path path) throws IOException;
  }

  /** Each character stands for one byte; empty if the file does not exist. */
  public Optional<String> read(Path file) throws IOException {
    return read(file, Places.NONE);
  }

  /** As {@link #read(Path)}, but root reads a file in one of these places if the owner cannot. */
  public Optional<String> read(Path file, Places places) throws IOException {
    try (FileChannel channel = open(file, READ, places)) {
      String text = new String(readPart(channel, 0, FILE_BYTES_MAX + 1), ISO_8859_1);
      if (text.length() > FILE_BYTES_MAX || text.lines().count() > LINES_MAX) {
        throw new IOException(
            "%s exceeds %d MiB or %d lines".formatted(file, FILE_BYTES_MAX >> 20, LINES_MAX));
      }
      return Optional.of(text);
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }

  /** A file that does not exist has no bytes. */
  public byte[] readPart(Path file, long offset, int bytesMax) throws IOException {
    try (FileChannel channel = open(file, READ, Places.NONE)) {
      return readPart(channel, offset, bytesMax);
    } catch (NoSuchFileException _) {
      return new byte[0];
    }
  }

  /** It stops at the stated size, because some regular files of the kernel wait for data. */
  private static byte[] readPart(FileChannel channel, long offset, int bytesMax)
      throws IOException {
    int bytes = Math.clamp(channel.size() - offset, 0, bytesMax);
    return Channels.newInputStream(channel.position(offset)).readNBytes(bytes);
  }

  /** Opens an existing file for writing, as a lock needs it. It may belong to root. */
  public FileChannel openLock(Path file) throws IOException {
    return open(file, WRITE, rootPlaces);
  }

  private FileChannel open(Path file, OpenOption option, Places places) throws IOException {
    return pinned(
        file,
        places,
        it -> {
          if (!Files.isRegularFile(it)) {
            throw new FileSystemException(file.toString(), null, "not a regular file");
          }
          return FileChannel.open(it, option);
        });
  }

  /** The sorted entries; a directory that does not exist has none. */
  public List<Path> list(Path directory) throws IOException {
    return list(directory, Places.NONE);
  }

  /** As {@link #list(Path)}, but root lists one of these places if the owner cannot. */
  @SuppressWarnings("StreamResourceLeak") // The stream that the step returns is closed below.
  public List<Path> list(Path directory, Places places) throws IOException {
    // With the dot, opening anything but a directory fails at once.
    try (DirectoryStream<Path> stream =
        pinned(directory, places, it -> Files.newDirectoryStream(it.resolve(".")))) {
      List<Path> entries = new ArrayList<>();
      long bytes = 0;
      for (Path entry : stream) {
        Path path = directory.resolve(entry.getFileName());
        entries.add(path);
        bytes +=
            directory.toString().length()
                + String.valueOf(entry.getFileName()).length()
                + ENTRY_OVERHEAD_BYTES;
        if (bytes > LISTING_BYTES_MAX) {
          throw new IOException("%s has more than %d entries".formatted(directory, entries.size()));
        }
      }
      entries.sort(Comparator.naturalOrder());
      return List.copyOf(entries);
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
  }

  /** Flushes a file or a directory, which reveals and changes nothing. */
  public void sync(Path path) throws IOException {
    try (FileChannel channel =
        pinned(
            path,
            _ -> true,
            it -> FileChannel.open(Files.isRegularFile(it) ? it : it.resolve("."), READ))) {
      channel.force(true);
    }
  }

  /** Durably sets the time of a directory, which is a write that needs no free space. */
  public void touch(Path directory) throws IOException {
    FileTime now = FileTime.from(Instant.now());
    pinned(directory, Places.NONE, it -> Files.setLastModifiedTime(it.resolve("."), now));
    sync(directory);
  }

  /** Creates and flushes a file of the owner, but does not flush its directory. */
  public void create(Path file, String content, String mode) throws IOException {
    change(
        file,
        it -> {
          try (FileChannel channel =
              FileChannel.open(
                  it,
                  Set.of(CREATE_NEW, WRITE),
                  PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode)))) {
            ByteBuffer bytes = ISO_8859_1.encode(content);
            while (bytes.hasRemaining()) {
              channel.write(bytes);
            }
            giveToOwner(it, mode);
            channel.force(true);
            return it;
          }
        });
  }

  public void createDirectory(Path directory, String mode) throws IOException {
    change(directory, it -> giveToOwner(Files.createDirectory(it), mode));
  }

  /** The mode is set regardless of the umask. */
  private Path giveToOwner(Path path, String mode) throws IOException {
    try {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
      Files.setAttribute(path, "unix:gid", user.groupId(), NOFOLLOW_LINKS);
      return Files.setAttribute(path, "unix:uid", user.userId(), NOFOLLOW_LINKS);
    } catch (AccessDeniedException _) {
      // The owner can write to this directory, so root must not repeat the step.
      throw new FileSystemException(path.toString(), null, "replaced during its creation");
    }
  }

  /** Renames an entry within its directory, and replaces a file or an empty directory. */
  public void rename(Path from, Path to) throws IOException {
    change(from, it -> Files.move(it, it.resolveSibling(to.getFileName()), ATOMIC_MOVE));
  }

  /** Deletes a file, a link or an empty directory, if it exists. */
  public void delete(Path path) throws IOException {
    try {
      change(path, Files::deleteIfExists);
    } catch (NoSuchFileException _) {
      // Its directory does not exist either.
    }
  }

  private void change(Path entry, Step<?> step) throws IOException {
    Path name = Objects.requireNonNull(entry.getFileName());
    pinned(
        Objects.requireNonNull(entry.getParent()),
        entry,
        directory -> rootPlaces.contains(directory.resolve(name)),
        directory -> step.run(directory.resolve(name)));
  }

  private <T> T pinned(Path path, Places places, Step<T> step) throws IOException {
    return pinned(path, path, places, step);
  }

  /** A failure names the subject, instead of the descriptor. */
  private <T> T pinned(Path path, Path subject, Places places, Step<T> step) throws IOException {
    try (PinnedPath pinned = user.run(() -> PinnedPath.of(path))) {
      try {
        ClusterProcesses.requireNotAbandoned();
        return user.run(() -> step.run(pinned.path()));
      } catch (AccessDeniedException e) {
        if (Files.getAttribute(pinned.path(), "unix:uid").equals(0)
            && places.contains(Files.readSymbolicLink(pinned.path()))) {
          return step.run(pinned.path());
        }
        throw e;
      }
    } catch (FileSystemException e) {
      String name = subject.toString();
      throw switch (e) {
        case NoSuchFileException _ -> new NoSuchFileException(name);
        case FileAlreadyExistsException _ -> new FileAlreadyExistsException(name);
        // The owner may be unable to enter an empty directory that root has created for the data.
        case AccessDeniedException _ when Files.notExists(path) -> new NoSuchFileException(name);
        case AccessDeniedException _ ->
            new AccessDeniedException(name, null, "permission denied for the server's user");
        default -> new FileSystemException(name, null, DurableFile.describeCause(e));
      };
    }
  }
}
