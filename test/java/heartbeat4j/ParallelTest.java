package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ParallelTest {
  @AutoClose("shutdownNow")
  private final ExecutorService executor = Executors.newFixedThreadPool(2);

  @Test
  void inputsRunAtTheSameTimeAndKeepTheirOrder() {
    Phaser both = new Phaser(2);

    List<String> results =
        Parallel.map(executor, Stream.of("a", "b"), it -> it + both.arriveAndAwaitAdvance());

    assertEquals(List.of("a1", "b1"), results);
  }

  @Test
  void aFailureOfOneInputFailsTheCaller() {
    AssertionError failure =
        assertThrows(
            AssertionError.class,
            () -> Parallel.map(executor, Stream.of("1", "x"), Integer::valueOf));

    assertInstanceOf(NumberFormatException.class, failure.getCause());
  }
}
