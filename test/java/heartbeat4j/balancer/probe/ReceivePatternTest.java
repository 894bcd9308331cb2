package heartbeat4j.balancer.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.model.ReceivePattern;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@code receive} directive matches what it matches in Perl. */
class ReceivePatternTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          {"status":"UP"};       {"status":"UP"};  {"status":"DOWN"}
          ^a{2,3}{$;             aa{;              aaaa{
          ^\\{\\p{Lu}\\x{41};    {BA;              {bA
          \\Q{[[:word:]]\\E;     {[[:word:]];      {a
          ^[[:digit:]]+$;        42;               digit
          ^[[:^alpha:]x]+$;      4x;               4y
          [[:upper:][:xdigit:]]; f;                g
          ^[[:word:]-]+$;        a_-1;             a.1
          ^[[]a[]b]$;            [a];              [ac
          ^(a|b)*\\1c;           abbc;             abac
          ^(?P<n>a|[b-d])+$;     abd;              abe
          ^[(a|b)*]$;            |;                ab
          ^\\(a|b\\)*$;          (a;               ac
          ^l..uft;               läuft;            lauft
          ^l.uft;                läuft;            luft
          [:digit:];             d;                1
          """)
  void matchesAsInPerl(String receive, String matching, String other) {
    assertTrue(ReceivePattern.containsMatch(receive, matching));
    assertFalse(ReceivePattern.containsMatch(receive, other));
  }

  @Test
  void dotMatchesACarriageReturnAndDollarMatchesBeforeCrLf() {
    assertTrue(ReceivePattern.containsMatch("a(.|\\n)*b", "a\r\nb"));
    assertTrue(ReceivePattern.containsMatch("ok$", "ok\r\n"));
  }

  /** Every position near a block boundary, against a search of the whole page. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "the end",
        "thex? end",
        "absent|the end",
        "the\\s+end",
        "^the end",
        "(?m)^the end$",
        "the end$",
        "the end\\z",
        "(?<=x\\n)the",
        "(?s)the.*y",
        "(?s)^(?!.*end)",
        "\\Ax",
        "end(?!\\n)",
        "\\bhe\\b"
      })
  void searchInBlocksAgreesWithSearchOfTheWholePage(String receive) throws IOException {
    int block = ReceivePattern.BLOCK_BYTES;
    for (int boundary : new int[] {block, 2 * block, 3 * block - 1024}) {
      for (int at = boundary - 10; at < boundary + 2; at++) {
        for (String rest : new String[] {"", "x".repeat(3 * block) + "y"}) {
          String page = "x".repeat(at - 1) + "\nthe end\n" + rest;
          var in = new ByteArrayInputStream(page.getBytes(StandardCharsets.UTF_8));
          try (ProbeSockets sockets = new ProbeSockets()) {
            assertEquals(
                Pattern.compile(receive).matcher(page).find(),
                ReceiveSearch.containsMatch(receive, in, sockets),
                "at " + at + " of " + page.length());
          }
        }
      }
    }
  }

  @Test
  void negativeLookaheadScansToTheEndOfALargePage() {
    String page = "ok\r\n".repeat(300_000);

    assertFalse(ReceivePattern.containsMatch("(?s)^(?!.*ERROR)", page + "ERROR"));
    assertTrue(ReceivePattern.containsMatch("(?s)^(?!.*ERROR)", page));
    assertTrue(ReceivePattern.containsMatch("(?m)^ok$", page));
  }

  @Test
  void catastrophicBacktrackingInvokesThePauseCallback() {
    byte[] page = ("a".repeat(5000) + "c".repeat(30_000)).getBytes(StandardCharsets.UTF_8);
    ReceivePattern pattern = ReceivePattern.compile("a*a*a*a*a*a*b");
    Runnable pause =
        () -> {
          throw new IllegalStateException("paused");
        };

    assertThrows(
        IllegalStateException.class, () -> pattern.findInBlock(page, 0, page.length, pause));
  }
}
