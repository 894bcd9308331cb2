package heartbeat4j.tools.report;

import heartbeat4j.linux.HelperProcess;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;

/** A running program of this host, such as journalctl, whose output is being read. */
final class HostTool implements AutoCloseable {
  /** The program is killed after this time, which ends its output. */
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  private final String name;
  private final Process process;

  HostTool(List<String> command) throws IOException {
    name = command.getFirst();
    process = HelperProcess.of(command).withErrorsInOutput().start(TIMEOUT);
  }

  InputStream output() {
    return process.getInputStream();
  }

  /** Call this at the end of the output. */
  void requireSuccess() throws IOException {
    int code = process.onExit().join().exitValue();
    if (code != 0) {
      throw new IOException("%s failed or timed out (exit code %d)".formatted(name, code));
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
