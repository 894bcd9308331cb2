package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.ManualPage.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requires that the README's setup is an excerpt of the tutorial, which a live test follows. */
class ReadmeTest {
  private ManualPage setup;
  private List<Step> tutorial;

  @BeforeEach
  void readPages() throws IOException {
    setup = ManualPage.read(Path.of("README.md")).section("Set up a cluster");
    tutorial = ManualPage.read(Path.of("src/site/markdown/tutorial.md")).steps();
  }

  @Test
  void everyCommandAndItsOutputIsAStepOfTheTutorial() {
    List<Step> untested =
        setup.steps().stream()
            .filter(shown -> tutorial.stream().noneMatch(step -> isExcerpt(shown, step)))
            .toList();

    assertEquals(List.of(), untested);
  }

  private static boolean isExcerpt(Step shown, Step step) {
    return shown.equals(step) || shown.equals(new Step(step.machine(), step.command(), List.of()));
  }

  @Test
  void everyLineOfTheFilesIsPrintedOrAppendedInTheTutorial() {
    List<String> lines =
        setup.blocks("text").lines().filter(it -> !it.isEmpty() && !it.startsWith("#")).toList();

    List<String> untested =
        lines.stream()
            .filter(line -> tutorial.stream().noneMatch(step -> printsOrAppends(step, line)))
            .toList();

    assertFalse(lines.isEmpty());
    assertEquals(List.of(), untested);
  }

  private static boolean printsOrAppends(Step step, String line) {
    return step.answer().contains(line) || step.command().startsWith("echo '" + line + "' >>");
  }
}
