package heartbeat4j.tools.demo;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The daemon that the demo runs, and where it is installed. */
enum DemoProgram {
  ours,
  c;

  Path daemonPath() {
    return switch (this) {
      case ours -> installDirectory().resolve("bin/heartbeat");
      case c -> Path.of("/usr/libexec/heartbeat/heartbeat");
    };
  }

  String installHint() {
    return switch (this) {
      case ours -> "install heartbeat4j again, or build it with: mvn package";
      case c -> "apt-get install heartbeat";
    };
  }

  /** The directory that comes first in the hosts' PATH, with "ha" and "cl_status". */
  Path commandDirectory() {
    return switch (this) {
      case ours -> installDirectory().resolve("bin");
      case c -> Path.of("/usr/share/heartbeat");
    };
  }

  /** The template of the hosts' /etc/ha.d; a package installs it in /etc itself. */
  Path configTemplateDirectory() {
    Path shipped = installDirectory().resolve("etc/ha.d");
    return this == ours && Files.isDirectory(shipped) ? shipped : Path.of("/etc/ha.d");
  }

  /** The lab's script: installed in share/lab, in the source tree in test/lab. */
  static Optional<Path> hostsScript() {
    return Stream.of("share/lab/hosts.sh", "lab/hosts.sh", "../../test/lab/hosts.sh")
        .map(installDirectory()::resolve)
        .map(Path::normalize)
        .filter(Files::isReadable)
        .findFirst();
  }

  /** The manual's first page: in the installation, or where a package puts it. */
  static Path manualPath() {
    Path installed = installDirectory().resolve("share/doc/README.md");
    return Files.isReadable(installed)
        ? installed
        : Path.of("/usr/share/doc/heartbeat4j/README.md");
  }

  /** The installation directory: the parent of the jar's directory, or target/heartbeat. */
  private static Path installDirectory() {
    String configured = System.getProperty("heartbeat.home");
    if (configured != null) {
      return Path.of(configured).toAbsolutePath();
    }
    try {
      Path code =
          Path.of(DemoProgram.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      Path directory = code.getParent();
      return List.of("lib", "jar").contains(directory.getFileName().toString())
          ? directory.getParent()
          : directory.resolve("heartbeat");
    } catch (URISyntaxException e) {
      throw new IllegalStateException("cannot locate the heartbeat4j jar", e);
    }
  }
}
