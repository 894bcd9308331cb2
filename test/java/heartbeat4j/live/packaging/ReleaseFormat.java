package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The installable files of a release, and the shell commands that handle one, named by $0. */
enum ReleaseFormat {
  DEB(".deb", "dpkg -i $0", "dpkg -r heartbeat4j"),

  /** Debian's rpm knows no installed package, so it cannot check the dependencies. */
  RPM(".rpm", "rpm -U --nodeps $0", "rpm -e heartbeat4j"),

  /** The files are unpacked with a restrictive umask, and deleted afterwards. */
  ARCHIVE(
      ".tar.gz",
      """
      umask 077
      cd "$(mktemp -d)"
      tar --no-same-permissions -xzf $0
      heartbeat4j-*/install.sh
      rm -r heartbeat4j-*
      """,
      "/usr/lib/heartbeat4j/install.sh --remove");

  static final Path DIST = Program.HOME.toAbsolutePath().resolveSibling("dist");

  private final String extension;
  private final String install;
  private final String remove;

  ReleaseFormat(String extension, String install, String remove) {
    this.extension = extension;
    this.install = install;
    this.remove = remove;
  }

  Path file() {
    return find(extension);
  }

  /** The only file of the release with this extension. */
  static Path find(String extension) {
    try (Stream<Path> files = Files.list(DIST)) {
      List<Path> found = files.filter(it -> it.toString().endsWith(extension)).toList();
      assertEquals(1, found.size(), found::toString);
      return found.getFirst();
    } catch (IOException e) {
      throw new UncheckedIOException("build the release with -Prelease", e);
    }
  }

  /** Installs the release, or upgrades to it. */
  Shell.Output install(Lab lab, LabHost host) throws IOException {
    return install(lab, host, file());
  }

  Shell.Output install(Lab lab, LabHost host, Path file) throws IOException {
    Path copy = lab.directory().resolve(host.name()).resolve("log/release" + extension);
    Files.deleteIfExists(copy);
    Files.copy(file, copy);
    return host.run("sh", "-ec", install, "/var/log/" + copy.getFileName());
  }

  Shell.Output remove(LabHost host) {
    return host.run("sh", "-ec", remove);
  }
}
