package heartbeat4j.linux.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramCountTest {
  @TempDir private Path directory;

  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void endAll() throws InterruptedException {
    for (Process process : started) {
      process.destroyForcibly().waitFor();
    }
  }

  private Process start(String name) throws IOException {
    Path program = directory.resolve(name);
    if (!Files.exists(program)) {
      Files.copy(Path.of("/bin/sleep").toRealPath(), program);
      assertTrue(program.toFile().setExecutable(true));
    }
    Process process = new ProcessBuilder(program.toString(), "100000").start();
    started.add(process);
    return process;
  }

  /** Between fork and exec a child has the name of this test. */
  private static void await(int expected, ProgramCount count)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (count.countLiveProcesses(expected + 1) != expected && System.nanoTime() < end) {
      Thread.sleep(Duration.ofMillis(10));
    }
    assertEquals(expected, count.countLiveProcesses(expected + 1));
  }

  @Test
  void onlyLiveProcessesWithTheExactNameAreCounted() throws Exception {
    ProgramCount count = new ProgramCount("hb-count-me");
    assertEquals(0, count.countLiveProcesses(1));

    Process first = start("hb-count-me");
    start("hb-count-me");
    start("hb-count-me2");
    await(2, count);

    first.destroyForcibly().waitFor();
    await(1, count);
  }

  @Test
  void namesLongerThanTheKernelsLimitAreDistinguished() throws Exception {
    start("hb-a-name-of-some-length");
    start("hb-a-name-of-some-other-length");

    await(1, new ProgramCount("hb-a-name-of-some-length"));
    // The kernel truncates both names to these 15 characters.
    await(2, new ProgramCount("hb-a-name-of-so"));
  }
}
