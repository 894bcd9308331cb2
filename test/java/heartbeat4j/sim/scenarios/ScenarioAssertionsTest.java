package heartbeat4j.sim.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scenarios about safety assert their point, and a rewrite cannot accept a failed assertion. */
class ScenarioAssertionsTest {
  private static final String FENCED_OWNER =
      """
      stonith 1
      > start alice
      > start bob
      > run 3s
      > pause alice
      > run 10s
      """;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "fencing",
        "haresources-changes",
        "network-faults",
        "quorum",
        "self-fencing",
        "shared-resources",
        "stalls",
        "voting"
      })
  void everyScenarioAboutSafetyHasAnAssertion(String subject) throws IOException {
    List<String> names = ScenarioFiles.namesIn(subject);
    List<String> withoutAssertion = new ArrayList<>();
    for (String name : names) {
      if (ScenarioFiles.read(name).stream().noneMatch(line -> line.startsWith("> assert "))) {
        withoutAssertion.add(name);
      }
    }

    assertFalse(names.isEmpty());
    assertEquals(List.of(), withoutAssertion, "see Assertions in test/scenarios/README.md");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "hosts web bob | hosts web alice, none, bob",
        "hosts web alice, alice+bob, bob | hosts web alice, none, bob",
        "hosts mail none | hosts mail bob",
        "order bob start web, start mail | order bob start mail, start web",
        "order alice start web | order alice start web, stop web",
        "fenced none | fenced alice",
        "self-fenced alice | self-fenced none"
      })
  void rewriteFailsAndKeepsTheFileIfAnAssertionFails(String assertion, String actual)
      throws IOException {
    String scenario = FENCED_OWNER + "> assert " + assertion + "\n";
    Path file = Files.writeString(directory.resolve("scenario.txt"), scenario);

    AssertionError failure = assertThrows(AssertionError.class, () -> ScenarioTest.rewrite(file));

    assertTrue(failure.getMessage().contains("but found: " + actual + "\n"), failure::getMessage);
    assertEquals(scenario, Files.readString(file));
  }

  @Test
  void rewriteRecordsTheTranscriptIfTheAssertionsHold() throws IOException {
    String assertion = "> assert hosts web alice, none, bob\n";
    Path file = Files.writeString(directory.resolve("scenario.txt"), FENCED_OWNER + assertion);

    ScenarioTest.rewrite(file);

    assertTrue(Files.readString(file).contains("alice: IS FENCED"));
    assertTrue(Files.readString(file).endsWith(assertion));
  }

  @Test
  void misspelledResourceIsAnError() {
    List<String> scenario = List.of("> assert hosts wbe none");

    assertThrows(IllegalArgumentException.class, () -> Scenario.play(scenario));
  }
}
