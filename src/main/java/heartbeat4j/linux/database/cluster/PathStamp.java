package heartbeat4j.linux.database.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The identity, time and size of a file or directory, by which a change is detected. */
public record PathStamp(Path path, Map<String, Object> attributes) {
  public static PathStamp of(Path path) throws IOException {
    try {
      // Unlike the time of the last write, ctime also shows a change of the permissions.
      return new PathStamp(path, Files.readAttributes(path, "unix:fileKey,ctime,size"));
    } catch (NoSuchFileException _) {
      return new PathStamp(path, Map.of());
    }
  }

  public static boolean areCurrent(List<PathStamp> stamps) throws IOException {
    for (PathStamp stamp : stamps) {
      if (!stamp.equals(of(stamp.path))) {
        return false;
      }
    }
    return true;
  }

  /** Unlike {@link Files#exists}, this does not take a failing disk for a missing file. */
  public static boolean exists(Path path) throws IOException {
    return of(path).exists();
  }

  public boolean exists() {
    return !attributes.isEmpty();
  }
}
