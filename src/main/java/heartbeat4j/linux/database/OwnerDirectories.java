package heartbeat4j.linux.database;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.util.Map;

/**
 * Opens the directories in which root creates files for a cluster's owner. That user can redirect
 * their paths with symbolic links and settings, and must not get a file in a directory of root.
 */
final class OwnerDirectories {
  private OwnerDirectories() {}

  /** Accepts any directory of the owner, and one of the configuration that no link leads to. */
  static SecureDirectoryStream<Path> open(PostgresqlCluster cluster, Path directory)
      throws IOException {
    Map<String, Object> attributes = Files.readAttributes(directory, "unix:uid,fileKey");
    if (attributes.get("uid").equals(cluster.userId())) {
      return openSame(directory, attributes.get("fileKey"));
    }
    Path root = cluster.instance().configRoot();
    Path normalized = directory.normalize();
    if (!normalized.startsWith(cluster.instance().configDirectory())) {
      throw new IOException(directory + " must belong to the server's user");
    }
    SecureDirectoryStream<Path> current = openAny(root);
    for (Path name : root.relativize(normalized)) {
      try (SecureDirectoryStream<Path> parent = current) {
        current = parent.newDirectoryStream(name, NOFOLLOW_LINKS);
      } catch (FileSystemException e) {
        throw new IOException(
            directory + " must belong to the server's user if a symbolic link leads to it", e);
      }
    }
    return current;
  }

  private static SecureDirectoryStream<Path> openSame(Path directory, Object fileKey)
      throws IOException {
    SecureDirectoryStream<Path> opened = openAny(directory);
    try {
      BasicFileAttributeView view = opened.getFileAttributeView(BasicFileAttributeView.class);
      if (!fileKey.equals(view.readAttributes().fileKey())) {
        throw new IOException(directory + " has been replaced meanwhile");
      }
      return opened;
    } catch (IOException e) {
      opened.close();
      throw e;
    }
  }

  @SuppressWarnings("StreamResourceLeak") // The caller closes it.
  private static SecureDirectoryStream<Path> openAny(Path directory) throws IOException {
    return (SecureDirectoryStream<Path>) Files.newDirectoryStream(directory);
  }
}
