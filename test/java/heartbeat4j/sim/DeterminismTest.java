package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that a seed produces the same run every time and in every JVM, so that it can be replayed.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class DeterminismTest {
  private static final List<Long> SEEDS = List.of(3L, 7L, 12L, 17L, 33L);

  private static List<String> firstRun;

  @BeforeAll
  static void runOnce() {
    firstRun = TraceHashes.lines(SEEDS);
  }

  @Test
  void sameSeedProducesTheSameTrace() {
    assertEquals(firstRun, TraceHashes.lines(SEEDS));
  }

  @Test
  void differentSeedsProduceDifferentTraces() {
    assertNotEquals(TraceHashes.run(3).traceHash(), TraceHashes.run(7).traceHash());
  }

  /** Detects collections whose iteration order is salted per JVM. */
  @Test
  void anotherJvmProducesTheSameTrace() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:FreqInlineSize=60", "-cp", classPath()));
    command.add(TraceHashes.class.getName());
    SEEDS.forEach(seed -> command.add(seed.toString()));

    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals(0, process.waitFor(), output);
    assertEquals(firstRun, output.lines().toList());
  }

  private static String classPath() {
    return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
  }
}
