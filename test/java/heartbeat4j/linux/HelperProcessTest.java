package heartbeat4j.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HelperProcessTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private static HelperProcess shell(String code) {
    return HelperProcess.of("/bin/sh", "-c", code);
  }

  @Test
  void resultHasExitCodeAndBothStreams() throws IOException {
    HelperProcess program = shell("cat; echo error >&2; exit 3").withInput(new byte[] {-4});

    assertEquals(new HelperProcess.Result(3, "\u00fc", "error\n"), program.run(LONG));
  }

  @Test
  void outputBeyondTheLimitIsAFailure() throws IOException {
    String print = "head -c %d /dev/zero";
    int limit = HelperProcess.OUTPUT_BYTES_MAX;

    assertEquals(limit, shell(print.formatted(limit)).run(LONG).output().length());
    assertThrows(IOException.class, () -> shell(print.formatted(limit + 1)).run(LONG));
    HelperProcess longLine = shell(print.formatted(limit + 1) + "; echo; echo more");
    assertThrows(IOException.class, () -> longLine.forEachLine(_ -> {}).run(LONG));
    assertEquals("1\n", shell(print.formatted(2 * limit) + " >&2; echo 1").run(LONG).output());
  }

  @Test
  void programThatNeverStopsPrintingTimesOut() {
    IOException failure =
        assertThrows(IOException.class, () -> HelperProcess.of("yes").run(Duration.ofMillis(100)));

    assertEquals("yes timed out after 0 s", failure.getMessage());
  }

  @Test
  void programThatUsesNoCpuTimeEndsAtItsIdleLimit() {
    HelperProcess program = HelperProcess.of("sleep", "600").withIdleLimit(Duration.ofMillis(50));

    IOException failure = assertThrows(IOException.class, () -> program.run(LONG));

    assertEquals("a program has made no progress for 0 s", failure.getMessage());
  }

  @Test
  void childThatKeepsThePipeOpenDoesNotDelayTheResult() throws IOException {
    long child = Long.parseLong(shell("sleep 600 & echo $!").run(LONG).text().strip());

    ProcessHandle.of(child).orElseThrow().destroyForcibly();
  }

  @Test
  void childIsKilledIfTheJdkCannotCreateItsThread() throws Exception {
    List<Process> lost = new ArrayList<>();
    HelperProcess.Launch launch =
        () -> {
          lost.add(new ProcessBuilder("sleep", "600").inheritIO().start());
          throw new OutOfMemoryError("unable to create native thread");
        };

    assertThrows(IOException.class, () -> HelperProcess.start(launch));

    // Without this file, which is a kernel option, the child cannot be found.
    if (!Files.exists(Path.of("/proc/thread-self/children"))) {
      lost.getFirst().destroyForcibly();
    }
    assertEquals(128 + Libc.SIGKILL, lost.getFirst().waitFor());
  }
}
