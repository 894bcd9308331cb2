package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.INITDEAD;
import static heartbeat4j.sim.checks.Exemption.OWN_SCRIPT;
import static heartbeat4j.sim.checks.Exemption.PAUSED_HOST;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.sim.world.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that the specification allows each exemption, and that their use is summed up. */
class ExemptionTest {
  private static final Path SPECIFICATION = Path.of("src/site/markdown/specification");

  @Test
  void everyExemptionQuotesTheSpecification() throws IOException {
    List<String> pages = new ArrayList<>();
    try (Stream<Path> files = Files.list(SPECIFICATION)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".md")).toList()) {
        pages.add(plainText(Files.readString(file)));
      }
    }

    List<String> missing =
        Stream.of(Exemption.values())
            .filter(it -> pages.stream().noneMatch(page -> page.contains(it.quotation())))
            .map(it -> it + ": " + it.quotation())
            .toList();

    assertEquals(List.of(), missing, "these quotations are not in " + SPECIFICATION);
  }

  /** Removes link targets, emphasis and line breaks. */
  private static String plainText(String markdown) {
    return markdown
        .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
        .replace("*", "")
        .replaceAll("\\s+", " ");
  }

  @Test
  void campaignSumsUpTheSharesAndCountsOfItsRuns() {
    Exemptions first = new Exemptions();
    first.recordOutage(2 * Time.SECOND, Set.of());
    first.recordOutage(3 * Time.SECOND, Set.of(INITDEAD));
    first.excuse(PAUSED_HOST, /* applies= */ true);
    Exemptions second = new Exemptions();
    second.recordOutage(5 * Time.SECOND, Set.of(INITDEAD, OWN_SCRIPT));
    second.excuse(PAUSED_HOST, /* applies= */ true);
    second.excuse(PAUSED_HOST, /* applies= */ false);
    Exemptions campaign = new Exemptions();

    campaign.add(first);
    campaign.add(second);

    assertEquals(80.0, campaign.excusedPercent());
    assertEquals(
        List.of(
            "the waits excused 80.0 % of 10 s of outage",
            "OWN_SCRIPT excused 50.0 % of the outage time, 0.0 % as the only excuse",
            "INITDEAD excused 80.0 % of the outage time, 30.0 % as the only excuse",
            "PAUSED_HOST excused 2 cases"),
        campaign.describe().stream().filter(it -> !it.contains(" excused 0")).toList());
  }
}
