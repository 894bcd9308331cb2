import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The facts that all package formats share, from the POM and from Debian's control file.
 *
 * @param time the timestamp of every file, so that builds are reproducible
 * @param architecture Debian's name, such as amd64 or arm64
 * @param glibc the oldest version on which the packages run
 */
record PackageInfo(
    String version,
    Instant time,
    String architecture,
    String glibc,
    String maintainer,
    String summary,
    String description) {
  static final String NAME = "heartbeat4j";

  /** Where the installed manual lists the changes. */
  static final String CHANGES = "See /usr/share/doc/heartbeat4j/src/site/markdown/changelog.md.";

  /** The arguments are the version, the timestamp, the architecture and the version of glibc. */
  static PackageInfo of(String[] arguments) throws IOException {
    String control = Files.readString(Path.of("src/main/deb/control/control"));
    String[] description = field(control, "Description").split("\n", 2);
    return new PackageInfo(
        arguments[0],
        Instant.parse(arguments[1]),
        arguments[2],
        arguments[3],
        field(control, "Maintainer"),
        description[0],
        description[1].replaceAll("(?m)^ (\\.$)?", ""));
  }

  private static String field(String control, String name) {
    Matcher field = Pattern.compile("(?m)^" + name + ": (.*(\n .*)*)").matcher(control);
    if (!field.find()) {
      throw new IllegalArgumentException("the control file has no field " + name);
    }
    return field.group(1);
  }

  /** The architecture as rpm and "uname -m" call it. */
  String machine() {
    return switch (architecture) {
      case "amd64" -> "x86_64";
      case "arm64" -> "aarch64";
      default -> architecture;
    };
  }

  /** The name of the archive and of the SBOM, without their extensions. */
  String baseName() {
    return NAME + "-" + version + "-linux-" + architecture;
  }
}
