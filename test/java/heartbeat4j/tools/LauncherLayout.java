package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Installs the launchers in the directory layout of a release, with a shell script as the JVM. */
abstract class LauncherLayout {
  static final Path LAUNCHERS = Path.of("src/main/launcher");
  private static final List<String> COMMANDS =
      List.of("cl_status", "ha", "hb_standby", "hb_takeover");
  private static final int GENEROUS_SECONDS = 60;

  @TempDir Path directory;
  final Map<String, String> environment = new TreeMap<>();

  record Outcome(int code, String output) {
    /** Returns the arguments of the fake JVM, which prints one on each line. */
    List<String> javaArguments() {
      return output.lines().toList();
    }
  }

  @BeforeEach
  void install() throws IOException {
    Path bin = Files.createDirectories(directory.resolve("home/bin"));
    Path lib = Files.createDirectories(directory.resolve("home/lib"));
    try (Stream<Path> files = Files.list(LAUNCHERS)) {
      for (Path file : files.toList()) {
        if (file.endsWith("command")) {
          for (String name : COMMANDS) {
            copy(file, bin.resolve(name));
          }
        } else {
          boolean shared = file.toString().matches(".*\\.(sh|pl)");
          copy(file, (shared ? lib : bin).resolve(file.getFileName()));
        }
      }
    }
    Files.writeString(lib.resolve("heartbeat4j-1.jar"), "");
    Files.writeString(lib.resolve("gson-2.jar"), "");
    Files.writeString(lib.resolve("picocli-1.jar"), "");
    environment.put("HEARTBEAT_JVM_DIR", directory.resolve("jvm").toString());
    environment.put("JAVA_HOME", "");
    // Hides the host's own java, which the launchers would prefer to the fake ones.
    Path outdated = installJava("default", "17", "").resolve("bin");
    environment.put("PATH", outdated + ":" + System.getenv("PATH"));
    environment.put("HA_RUN_DIR", Files.createDirectories(directory.resolve("run")).toString());
    environment.put("TMPDIR", Files.createDirectories(directory.resolve("tmp")).toString());
  }

  private static void copy(Path file, Path target) throws IOException {
    Files.copy(file, target);
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  Path installJava(String name, String version, String script) throws IOException {
    Path home = directory.resolve(name);
    Path java = home.resolve("bin/java");
    Files.createDirectories(java.getParent());
    Files.writeString(
        home.resolve("release"),
        "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\nOS_NAME=\"Linux\"\n");
    Files.writeString(java, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
    return home;
  }

  Path installPrintingJava(String name, String version) throws IOException {
    return installJava(name, version, "echo \"$0\"; printf '%s\\n' \"$@\"");
  }

  Outcome run(String program, String... arguments) throws IOException, InterruptedException {
    return run(directory.resolve("home/bin").resolve(program), arguments);
  }

  Outcome run(Path program, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    Path output = Files.createTempFile(directory, "output", "");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().putAll(environment);
    Process process = builder.start();
    assertTrue(process.waitFor(GENEROUS_SECONDS, TimeUnit.SECONDS), "the launcher hangs");
    return new Outcome(process.exitValue(), Files.readString(output, StandardCharsets.UTF_8));
  }

  /** Creates a symbolic link to the command in usr/sbin, as an operator might. */
  Path createSymlink(String name) throws IOException {
    Path sbin = Files.createDirectories(directory.resolve("usr/sbin"));
    return Files.createSymbolicLink(sbin.resolve(name), Path.of("../../home/bin").resolve(name));
  }
}
