package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The version and the copyright file of the Debian package. */
@LabTest
class PackageMetadataIT {
  /** The version of the latest release's package. */
  private static final String RELEASED = "4.5.0";

  @Test
  void versionIsNewerThanThatOfTheReleasesAndIsWhatTheProgramReports() throws IOException {
    String built = PackageIT.builtPackage().toString();
    String version = Shell.run(List.of("dpkg-deb", "-f", built, "Version")).line();

    assertTrue(version.matches("\\d+\\.\\d+\\.\\d+"), version);
    Shell.run(List.of("dpkg", "--compare-versions", version, "gt", RELEASED)).mustSucceed();
    String reported = Shell.run(List.of(Program.HEARTBEAT4J.daemon(), "-V")).text();
    assertTrue(reported.contains(version + " (heartbeat4j)"), reported);
  }

  @Test
  void everyLibraryHasACopyrightEntryAndEveryLicenceItsText() throws IOException {
    String copyright = Files.readString(Program.HOME.resolve("share/doc/THIRD-PARTY-LICENSES"));
    List<String> prefixes = matches("lib/heartbeat4j/lib/(\\S+)\\*\\.jar", copyright);
    try (Stream<Path> files = Files.list(Program.HOME.resolve("lib"))) {
      List<String> unlisted =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(".jar"))
              .filter(name -> !name.startsWith("heartbeat4j-"))
              .filter(name -> prefixes.stream().noneMatch(name::startsWith))
              .toList();
      assertEquals(List.of(), unlisted);
    }
    for (String choice : matches("\nLicense: (.*)", copyright)) {
      for (String licence : choice.split(" or ")) {
        assertTrue(copyright.contains("\nLicense: " + licence + "\n "), licence);
      }
    }
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(it -> it.group(1)).toList();
  }
}
