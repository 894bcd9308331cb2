package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** Runs a shipped resource script, or the LSB tester on it, and waits for its end. */
public record ScriptCall(int exitCode, String output) {
  public static final Path RESOURCES = Path.of("resources.d").toAbsolutePath();
  private static final String TESTER = Path.of("test/lab/lsb-test.sh").toAbsolutePath() + "";
  private static final long LIMIT_SECONDS = 120;

  public static ScriptCall run(
      Path directory, Map<String, String> environment, List<String> command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory, "call", ".out");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(output.toFile());
    builder.environment().putAll(environment);
    builder.environment().put("HA_RSCTMP", directory.resolve("rsctmp").toString());
    Process process = builder.start();
    try {
      assertTrue(process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS), () -> command + " hangs");
    } finally {
      process.destroyForcibly();
    }
    return new ScriptCall(process.exitValue(), Files.readString(output, StandardCharsets.UTF_8));
  }

  public static ScriptCall script(
      Path directory, Map<String, String> environment, String name, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(RESOURCES.resolve(name).toString()));
    command.addAll(List.of(arguments));
    return run(directory, environment, command);
  }

  /** Runs the LSB tester: start, start, status, stop, stop, status. */
  public static void assertKeepsLsbContract(
      Path directory,
      Map<String, String> environment,
      List<String> prefix,
      String name,
      String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of(TESTER, RESOURCES.resolve(name).toString()));
    command.addAll(List.of(arguments));
    ScriptCall call = run(directory, environment, command);
    assertEquals(0, call.exitCode(), call.output());
  }

  /** Installs a stub program, and returns an environment whose PATH finds it first. */
  public static Map<String, String> installStub(Path directory, String name, String body)
      throws IOException {
    Path bin = Files.createDirectories(directory.resolve("bin"));
    writeExecutable(bin.resolve(name), body);
    return Map.of("PATH", bin + ":" + System.getenv("PATH"));
  }

  public static void writeExecutable(Path file, String body) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Skips the test where the machine lacks something. */
  public static void assumeAvailable(boolean available, String requirement) {
    Assumptions.assumeTrue(available, requirement + " is needed");
  }

  public static boolean hasCommand(String name) {
    for (String directory : System.getenv("PATH").split(":")) {
      if (Files.isExecutable(Path.of(directory, name))) {
        return true;
      }
    }
    return false;
  }
}
