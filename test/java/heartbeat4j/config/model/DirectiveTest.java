package heartbeat4j.config.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.TestConfig;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class DirectiveTest {
  @TestFactory
  Stream<DynamicTest> parserRecognizesEveryDirective() {
    return Directive.all().stream()
        .map(directive ->
            DynamicTest.dynamicTest(
                directive.keyword(), () -> assertIsKnown(directive.keyword() + " a b c d e")));
  }

  private static void assertIsKnown(String line) {
    ConfigResult result = TestConfig.haCfWith(line + "\n");

    assertFalse(result.problems().toString().contains(ProductText.UNKNOWN_DIRECTIVE.text()), line);
  }

  @Test
  void everyDirectiveHasALineOfHelpAndAGrammar() {
    List<Directive> all = Directive.all();

    assertTrue(all.size() >= 58, "directives: " + all.size());
    all.forEach(d -> assertTrue(d.help().length() + d.grammar().length() < 90, d.keyword()));
    all.forEach(d -> assertFalse(d.help().isEmpty() || d.grammar().isEmpty(), d.keyword()));
    assertEquals(all.size(), all.stream().map(Directive::keyword).distinct().count());
  }

  @Test
  void aliasReadsTheValueOfItsCanonicalDirective() {
    Configuration configuration = TestConfig.assertAccepted(TestConfig.haCfWith("crm no\n"));

    assertEquals(Optional.of("no"), configuration.parameter(Directive.CRM));
    assertEquals(Optional.of("no"), configuration.parameter(Directive.PACEMAKER));
  }

  @Test
  void everyDefaultValueIsValidInHaCf() {
    StringBuilder lines = new StringBuilder();
    for (Directive directive : Directive.all()) {
      // crm and pacemaker are one directive, and the file of the test has its own times.
      if (directive.defaultValue().isPresent() && directive.isScalar()) {
        lines.append(directive.keyword() + " " + directive.defaultValue().get() + "\n");
      }
    }

    assertEquals(List.of(), TestConfig.errors(TestConfig.haCfWith(lines.toString())));
  }
}
