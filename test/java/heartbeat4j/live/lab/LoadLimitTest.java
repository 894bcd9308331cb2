package heartbeat4j.live.lab;

import static heartbeat4j.live.lab.LoadLimit.LOAD_MAX;
import static heartbeat4j.live.lab.LoadLimit.TESTS_MIN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoadLimitTest {
  /** A measurement beyond these throws an exception. */
  private final Queue<IntSupplier> loads = new ArrayDeque<>();

  private final LoadLimit limit = new LoadLimit(() -> loads.remove().getAsInt());

  @BeforeEach
  void admitTheMinimumWithoutMeasuring() throws Exception {
    for (int i = 0; i < TESTS_MIN; i++) {
      limit.admit("test" + i);
    }
  }

  @Test
  void aFurtherTestWaitsUntilTheLoadHasFallen() throws Exception {
    loads.addAll(List.of(() -> LOAD_MAX + 5, () -> LOAD_MAX + 1, () -> LOAD_MAX));

    limit.admit("further");

    assertEquals(0, loads.size());
  }

  @Test
  void aTestThatEndsIsReplacedAtAnyLoad() throws Exception {
    loads.add(() -> LOAD_MAX + 1);
    loads.add(() -> {
      limit.onTestEnded("test0");
      return LOAD_MAX + 1;
    });

    limit.admit("further");

    assertEquals(0, loads.size());
  }
}
