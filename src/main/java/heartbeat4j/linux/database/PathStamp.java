package heartbeat4j.linux.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/** The identity, time and size of a file or directory, by which a change is detected. */
record PathStamp(Path path, List<Object> attributes) {
  static PathStamp of(Path path) throws IOException {
    try {
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      return new PathStamp(path, List.of(file.fileKey(), file.lastModifiedTime(), file.size()));
    } catch (NoSuchFileException _) {
      return new PathStamp(path, List.of());
    }
  }

  static boolean areCurrent(List<PathStamp> stamps) throws IOException {
    for (PathStamp stamp : stamps) {
      if (!stamp.equals(of(stamp.path))) {
        return false;
      }
    }
    return true;
  }

  /** Unlike {@link Files#exists}, this does not take a failing disk for a missing file. */
  static boolean exists(Path path) throws IOException {
    return of(path).exists();
  }

  boolean exists() {
    return !attributes.isEmpty();
  }
}
