package heartbeat4j.config.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Ordering, formatting and limits of the problem collector. */
class ProblemsTest {
  private final Problems problems = new Problems("a.conf", 3, 1, Problems.Mask.NONE);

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
  void repetitionsOfAMessageDisplaceNoOtherMessage() {
    IntStream.rangeClosed(1, 9).forEach(line -> problems.at(line).error("a"));
    problems.at(10).error("b");

    assertEquals(10, problems.toSortedList().size());
    assertEquals("a.conf:10: b", problems.toSortedList().getLast().toString());
  }

  @Test
  void digestListsErrorsFirstAndEqualMessagesOnce() {
    IntStream.rangeClosed(1, 70).forEach(line -> problems.at(line).warn("a"));
    List.of(71, 75, 79).forEach(line -> problems.at(line).error("b"));
    problems.at("b.conf", 2).error("b");

    assertEquals(
        List.of(
            "a.conf:71: b (also lines 75, 79)",
            "b.conf:2: b",
            "a.conf:1: warning: a (also on 69 more lines)"),
        ProblemDigest.of(problems.toSortedList()).stream().map(Problem::toString).toList());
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
