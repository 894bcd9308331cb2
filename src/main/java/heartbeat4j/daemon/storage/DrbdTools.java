package heartbeat4j.daemon.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartbeat4j.linux.HelperProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs DRBD's programs for one thread. One that cannot be killed is not started a second time. */
public final class DrbdTools {
  private final Path kernelStatus;
  private final Duration timeout;
  private final BoundedCalls<HelperProcess.Result> calls = new BoundedCalls<>();
  private List<String> cachedDevices = List.of();
  private String cachedOutput = "";

  public DrbdTools(Path kernelStatus, Duration timeout) {
    this.kernelStatus = kernelStatus;
    this.timeout = timeout;
  }

  /** DRBD 8.4 also lists its devices in /proc/drbd, which saves a process while nothing changes. */
  public String listStates() throws IOException, InterruptedException {
    List<String> devices = readDevices();
    if (devices.isEmpty() || !devices.equals(cachedDevices)) {
      cachedOutput = run("drbdsetup", "events2", "--now", "all");
      cachedDevices = devices.equals(readDevices()) ? devices : List.of();
    }
    return cachedOutput;
  }

  private List<String> readDevices() {
    try {
      return Files.readAllLines(kernelStatus).stream().filter(it -> it.contains(" cs:")).toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  /** Returns the output of a command that has succeeded. */
  public String run(String... command) throws IOException, InterruptedException {
    String text = String.join(" ", command);
    HelperProcess.Result result =
        calls
            .call(text, timeout, () -> runUntilExit(command))
            .orElseThrow(() -> new IOException(text + " does not answer"));
    if (!result.succeeded()) {
      throw new IOException(
          text + " has failed: " + result.output().lines().findFirst().orElse(""));
    }
    return result.output();
  }

  private HelperProcess.Result runUntilExit(String... command) {
    try {
      Process process = HelperProcess.of(command).withErrorsInOutput().start(timeout);
      try (InputStream output = process.getInputStream()) {
        String text = new String(output.readAllBytes(), US_ASCII);
        return new HelperProcess.Result(process.waitFor(), text, "");
      }
    } catch (IOException | InterruptedException e) {
      return new HelperProcess.Result(-1, String.valueOf(e.getMessage()), "");
    }
  }
}
