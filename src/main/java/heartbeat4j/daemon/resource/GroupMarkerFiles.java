package heartbeat4j.daemon.resource;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Passwords;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records under /run which groups this host may be running, so that a restarted daemon knows them
 * even if their status is inconclusive; a reboot clears the records.
 */
public final class GroupMarkerFiles {
  /** The placeholder for the preferred node of a group that haresources no longer has. */
  private static final NodeName NOBODY = NodeName.of("nobody");

  private final Path directory;

  public GroupMarkerFiles(Path directory) {
    this.directory = directory;
  }

  /**
   * Returns the groups that may be running, each with the resources that may be.
   *
   * @param known the current groups of haresources, for the empty markers of an older daemon
   */
  public List<Group> readAll(List<Group> known) {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> read(file, known))
          .sorted(Comparator.comparing(Group::name))
          .toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  private static Group read(Path file, List<Group> known) {
    String text = URLDecoder.decode(file.getFileName().toString(), StandardCharsets.UTF_8);
    GroupName name = new GroupName(text);
    return Group.parse(name, readOrEmpty(file))
        .or(() -> known.stream().filter(group -> group.name().equals(name)).findFirst())
        .orElseGet(() -> new Group(name, NOBODY, List.of(Resource.parse(text))));
  }

  private static String readOrEmpty(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException _) {
      return "";
    }
  }

  /** False also if the directory cannot be read, as in a shortage of file descriptors. */
  public boolean isKnownToBeEmpty() {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isEmpty();
    } catch (IOException _) {
      return Files.notExists(directory);
    }
  }

  /** Records that these resources of the group may be running; returns the error, if any. */
  public Optional<String> write(Group group) {
    try {
      // For an existing directory the JDK throws and catches an exception, once per group.
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory);
      }
      String line = group.toHaresourcesLine();
      if (Passwords.occurIn(line)) {
        // The marker's name may have the password too.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
      }
      Files.writeString(markerPath(group.name()), line + "\n");
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of("cannot mark group " + group.name() + " as running: " + e);
    }
  }

  public void remove(GroupName group) {
    try {
      Files.deleteIfExists(markerPath(group));
    } catch (IOException _) {
      // A stale marker costs one unnecessary claim at the next start.
    }
  }

  private Path markerPath(GroupName group) {
    String name = URLEncoder.encode(group.text(), StandardCharsets.UTF_8);
    return directory.resolve(name.replace(".", "%2E"));
  }
}
