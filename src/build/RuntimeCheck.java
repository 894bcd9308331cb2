import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fails if the runtime in a directory (first argument) needs more than a version of glibc (second
 * argument). A package with such a runtime would install on an older host, and then not start.
 */
public final class RuntimeCheck {
  private static final Pattern GLIBC_LIBRARY =
      Pattern.compile("(lib(c|dl|m|pthread|rt)|ld-linux[\\w-]*|ld64)\\.so\\.\\d+");

  private static final Pattern NUMBERED_VERSION = Pattern.compile("GLIBC_\\d+(\\.\\d+)*");

  public static void main(String[] arguments) throws IOException {
    require(Path.of(arguments[0]), arguments[1]);
  }

  /** Exits with the reasons if the runtime is not portable. */
  static void require(Path runtime, String glibcMax) throws IOException {
    List<String> problems = findProblems(runtime, glibcMax);
    if (!problems.isEmpty()) {
      System.err.printf(
          """
          The packages may need only glibc %s, but the runtime from %s needs more:
          %sInstall a JDK 25 that is built for older systems, such as Eclipse Temurin, and
          set JAVA_HOME to it. To use a Debian package only on this host, build it with
          -Pdeb -DskipRuntimeCheck.
          """,
          glibcMax, System.getProperty("java.home"), String.join("\n", problems).indent(2));
      System.exit(1);
    }
  }

  private static List<String> findProblems(Path runtime, String glibcMax) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(runtime)) {
      files = all.filter(Files::isRegularFile).sorted().toList();
    }
    Set<String> bundled =
        files.stream().map(it -> it.getFileName().toString()).collect(Collectors.toSet());
    List<String> problems = new ArrayList<>();
    for (Path file : files) {
      Optional<ElfNeeds> needs = ElfNeeds.read(file);
      if (needs.isEmpty()) {
        continue;
      }
      Stream<String> libraries =
          needs.get().libraries().stream()
              .filter(it -> !bundled.contains(it))
              .filter(GLIBC_LIBRARY.asMatchPredicate().negate());
      Stream<String> versions =
          needs.get().versions().stream().filter(it -> isNewerGlibc(it, glibcMax));
      List<String> excess = Stream.concat(libraries, versions).distinct().sorted().toList();
      if (!excess.isEmpty()) {
        problems.add(runtime.relativize(file) + " needs " + String.join(", ", excess));
      }
    }
    return problems;
  }

  private static boolean isNewerGlibc(String version, String glibcMax) {
    if (!NUMBERED_VERSION.matcher(version).matches()) {
      // GLIBC_ABI_DT_RELR came with 2.36, and GLIBC_PRIVATE fits only one build of glibc.
      return version.startsWith("GLIBC_");
    }
    return Arrays.compare(numbers(version.substring("GLIBC_".length())), numbers(glibcMax)) > 0;
  }

  private static int[] numbers(String version) {
    return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
  }
}
