package heartbeat4j.tools.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.daemon.config.NamedFiles;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.DurableFile;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and atomically replaces files, with their modes and owners. */
public final class FileStore {
  /** A larger file is refused. */
  private static final int BYTES_MAX = 4_000_000;

  /** Written last, in this order, so that a file exists before the one that names it. */
  private static final List<String> LAST =
      List.of(ConfigFiles.AUTHKEYS, ConfigFiles.HARESOURCES, ConfigFiles.HA_CF);

  private final Path directory;

  public FileStore(Path directory) {
    this.directory = directory;
  }

  NodeFile read(String name) {
    Path path = ByteText.resolve(directory, name);
    try {
      if (isResourceScript(name) && Files.isSymbolicLink(path)) {
        return new NodeFile(
            NodeFile.Kind.LINK, ByteText.of(NamedFiles.linkTarget(directory, path)), "", "", "");
      }
      PosixFileAttributes attributes = Files.readAttributes(path, PosixFileAttributes.class);
      if (!attributes.isRegularFile() || attributes.size() > BYTES_MAX) {
        throw new NodeException(path + " is not a regular file of at most 4 MB");
      }
      return new NodeFile(
          NodeFile.Kind.REGULAR,
          Files.readString(path, ISO_8859_1),
          PosixFilePermissions.toString(attributes.permissions()),
          attributes.owner().getName(),
          attributes.group().getName());
    } catch (NoSuchFileException _) {
      return NodeFile.MISSING;
    } catch (NamedFiles.UnreadableFile e) {
      throw failure("read", path, e.getCause());
    } catch (IOException e) {
      throw failure("read", path, e);
    }
  }

  /** Such a link often leads to a package's init script, so it is copied and never followed. */
  private static boolean isResourceScript(String name) {
    return name.startsWith("resource.d/");
  }

  /** Writes all files before it renames the first, so that a full disk changes nothing. */
  public void replace(Map<String, NodeFile> files) {
    Map<Path, NodeFile> targets = new LinkedHashMap<>();
    Path current = directory;
    try {
      for (String name :
          files.keySet().stream().sorted(Comparator.comparingInt(LAST::indexOf)).toList()) {
        NodeFile file = files.get(name);
        current = ByteText.resolve(directory, name);
        if (file.exists() && !isResourceScript(name) && Files.isSymbolicLink(current)) {
          current = current.toRealPath();
        }
        targets.put(current, file);
        write(temporary(current), file);
      }
      for (var target : targets.entrySet()) {
        current = target.getKey();
        if (target.getValue().exists()) {
          Files.move(temporary(current), current, StandardCopyOption.ATOMIC_MOVE);
        } else {
          Files.deleteIfExists(current);
        }
      }
      for (Path target : targets.keySet()) {
        sync(target.getParent());
      }
    } catch (IOException e) {
      targets.keySet().forEach(it -> temporary(it).toFile().delete());
      throw failure("write", current, e);
    }
  }

  private static Path temporary(Path target) {
    return target.resolveSibling(
        ByteText.toPath("." + ByteText.of(target.getFileName()) + ".ha-new"));
  }

  /** Creates the file and its directories. No other user can read it before it has its mode. */
  static void write(Path path, NodeFile file) throws IOException {
    createDirectories(path.getParent());
    Files.deleteIfExists(path);
    switch (file.kind()) {
      case MISSING -> {}
      case LINK -> Files.createSymbolicLink(path, ByteText.toPath(file.text()));
      case REGULAR -> {
        Files.createFile(
            path,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(path, file.text(), ISO_8859_1, LinkOption.NOFOLLOW_LINKS);
        setAttributes(path, file.mode(), file.owner(), file.group());
        sync(path);
      }
    }
  }

  private static void setAttributes(Path path, String mode, String owner, String group)
      throws IOException {
    var view =
        Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    if (!owner.isEmpty()) {
      var accounts = path.getFileSystem().getUserPrincipalLookupService();
      try {
        view.setOwner(accounts.lookupPrincipalByName(owner));
        view.setGroup(accounts.lookupPrincipalByGroupName(group));
      } catch (UserPrincipalNotFoundException e) {
        throw new IOException(
            "its owner %s:%s does not exist here; create the account".formatted(owner, group), e);
      }
    }
    view.setPermissions(PosixFilePermissions.fromString(mode));
  }

  List<NodeDirectory> directoriesAbove(String name, List<NodeDirectory> templates) {
    List<NodeDirectory> found = new ArrayList<>();
    Path path = ByteText.resolve(directory, name);
    try {
      for (; !Files.exists(path); path = path.getParent()) {
        templateFor(path, templates).ifPresent(found::add);
      }
      Path root = Files.exists(directory) ? directory.toRealPath() : directory;
      for (path = path.toRealPath(); path != null; path = path.getParent()) {
        var attributes = Files.readAttributes(path, PosixFileAttributes.class);
        if (attributes.isDirectory()) {
          found.add(
              new NodeDirectory(
                  ByteText.of(path.startsWith(root) ? root.relativize(path) : path),
                  PosixFilePermissions.toString(attributes.permissions()),
                  attributes.owner().getName(),
                  attributes.group().getName()));
        }
      }
    } catch (IOException e) {
      throw failure("read", path, e);
    }
    return found;
  }

  private Optional<NodeDirectory> templateFor(Path path, List<NodeDirectory> templates) {
    return templates.stream()
        .filter(it -> ByteText.resolve(directory, it.name()).equals(path))
        .findFirst();
  }

  void createDirectoriesAbove(String name, List<NodeDirectory> templates) {
    Path parent = ByteText.resolve(directory, name).getParent();
    try {
      createLike(parent, templates);
    } catch (IOException e) {
      throw failure("create", parent, e);
    }
  }

  private void createLike(Path path, List<NodeDirectory> templates) throws IOException {
    if (Files.isDirectory(path)) {
      return;
    }
    createLike(path.getParent(), templates);
    Optional<NodeDirectory> template = templateFor(path, templates);
    if (template.isEmpty()) {
      createDirectories(path);
      return;
    }
    Files.createDirectory(path);
    try {
      setAttributes(path, template.get().mode(), template.get().owner(), template.get().group());
    } catch (IOException e) {
      // A repeated command would not correct the permissions of an existing directory.
      Files.delete(path);
      throw e;
    }
  }

  /** With mode 755 whatever the login's umask is, because scripts may run as other users. */
  static void createDirectories(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      createDirectories(path.getParent());
      Files.setPosixFilePermissions(
          Files.createDirectory(path), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  static NodeException failure(String verb, Path path, IOException cause) {
    String reason =
        cause instanceof NoSuchFileException
            ? "the file, or the target of its symbolic link, is missing"
            : DurableFile.describeCause(cause);
    return new NodeException("cannot %s %s: %s".formatted(verb, path, reason));
  }
}
