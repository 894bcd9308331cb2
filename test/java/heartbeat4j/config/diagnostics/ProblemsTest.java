package heartbeat4j.config.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Ordering, formatting and limits of the problem collector. */
class ProblemsTest {
  private final Problems problems = new Problems("a.conf", 3, 1);

  @Test
  void problemsAreSortedByLineAndColumn() {
    problems.at(new SourcePosition("a.conf", 2, 10)).error("a");
    problems.at(new SourcePosition("a.conf", 2, 9)).error("b");
    problems.at(1).warn("c");

    assertEquals(
        List.of("a.conf:1: warning: c", "a.conf:2:9: b", "a.conf:2:10: a"),
        problems.toSortedList().stream().map(Problem::toString).toList());
  }

  @Test
  void excessWarningsAreCountedAndDisplaceNoError() {
    problems.at(1).warn("a");
    problems.at(2).warn("b");
    problems.at(3).note("c");
    problems.at(4).error("d");

    assertTrue(problems.hasErrors());
    assertEquals(
        List.of("a", "d"), problems.sortedWithinLimits().stream().map(Problem::text).toList());
    assertEquals(
        "a.conf: note: 2 more problems are not shown; fix these first",
        problems.toSortedList().getLast().toString());
  }
}
