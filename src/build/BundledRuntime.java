import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Links the Java runtime of the packages from the JDK that runs this class. */
final class BundledRuntime {
  /** For the libraries, and for the database drivers that the distribution provides. */
  private static final String LIBRARY_MODULES =
      "java.logging,java.management,java.sql.rowset,jdk.unsupported";

  private BundledRuntime() {}

  /** Replaces the directory with a runtime that has the modules that the classes use. */
  static void link(Path directory, Path classes) throws IOException, InterruptedException {
    delete(directory);
    String used = run("jdeps", "--ignore-missing-deps", "--print-module-deps", classes.toString());
    run(
        "jlink",
        // jlink orders its plugins by their identity hash codes, and the order changes the
        // result. This makes all those codes equal.
        "-J-XX:+UnlockExperimentalVMOptions",
        "-J-XX:hashCode=2",
        "--add-modules=" + used + "," + LIBRARY_MODULES,
        "--output=" + directory,
        "--vm=server",
        // --strip-debug would need objcopy, and its result would depend on that program.
        "--strip-java-debug-attributes",
        "--no-header-files",
        "--no-man-pages",
        "--compress=zip-9");
    // The GPL requires a pointer to the source, and jlink drops the fields that name it.
    Files.copy(jdk().resolve("release"), directory.resolve("legal/jdk-release"));
  }

  private static Path jdk() {
    return Path.of(System.getProperty("java.home"));
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** Runs a tool of the JDK, and returns its output. */
  private static String run(String name, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(jdk().resolve("bin").resolve(name).toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
    String output = process.inputReader().readAllAsString().strip();
    if (process.waitFor() != 0) {
      throw new IOException(command.getFirst() + " failed: " + output);
    }
    return output;
  }
}
