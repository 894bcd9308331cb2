package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.Directive;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;

/** Tests that any input yields a verdict, throws no exception and leaks no key into a message. */
class ConfigFuzzTest {
  /** No four consecutive characters of it occur elsewhere, so a partial leak is detected too. */
  private static final String SECRET = "zQ7kZqXw9vJzQkXj";

  private static final List<Corpus.Case> CASES = Corpus.cases();
  private static final String BYTES = "\0\t\n\r\f \u000b#\\,:=%\"'/.0123456789-+aAsxz\u00e9\u00ff";

  @Property(tries = 3000, seed = "-2236720775297000972", shrinking = ShrinkingMode.BOUNDED)
  void validatingMutatedFilesNeverThrowsOrRevealsTheSecret(@ForAll Random random) {
    Corpus.Case c = CASES.get(random.nextInt(CASES.size()));
    ConfigFiles files =
        new ConfigFiles(
            c.text("ha.cf").map(text -> mutate(text, random)),
            Optional.of(mutate("auth 1\n1 sha1 " + SECRET + "\n", random)),
            c.text("haresources").map(text -> mutate(text, random)));

    assertVerdictWithoutKey(files);
  }

  @Property(tries = 1000, seed = "1", shrinking = ShrinkingMode.BOUNDED)
  void validatingArbitraryTextNeverThrows(
      @ForAll("texts") String haCf,
      @ForAll("texts") String authkeys,
      @ForAll("texts") String haresources) {
    assertVerdictWithoutKey(
        new ConfigFiles(Optional.of(haCf), Optional.of(authkeys), Optional.of(haresources)));
  }

  @Property(tries = 1000, seed = "1", shrinking = ShrinkingMode.BOUNDED)
  void validatingArbitraryDirectiveArgumentsNeverThrows(@ForAll("lines") List<String> lines) {
    ConfigResult result = TestConfig.haCfWith(String.join("\n", lines));

    assertNotNull(result.toString());
  }

  @Provide
  Arbitrary<String> texts() {
    return Arbitraries.strings().withChars(BYTES).ofMaxLength(400);
  }

  @Provide
  Arbitrary<List<String>> lines() {
    Arbitrary<String> names =
        Arbitraries.of(Directive.all().stream().map(Directive::keyword).toList());
    Arbitrary<String> words =
        Arbitraries.of(
            "eth0",
            "eth9",
            "198.51.100.6",
            "225.0.0.1",
            "ff12::1",
            "fd00:cf::6",
            "0",
            "1",
            "-1",
            "694",
            "99999999999",
            "on",
            "none",
            "uid=root",
            "=",
            "a=b",
            "*",
            "null",
            "/bin/true",
            "root",
            "\u00fc",
            "500ms",
            "fe80::1%eth0",
            "interval=5s",
            "groups=a,",
            "weight=",
            "\"",
            "'a\\",
            "$(",
            "window",
            "02:00-04:00",
            "x:y::z");
    return Combinators.combine(names, words.list().ofMaxSize(6))
        .as((name, rest) -> name + " " + String.join(" ", rest))
        .list()
        .ofMaxSize(8);
  }

  private static void assertVerdictWithoutKey(ConfigFiles files) {
    ConfigResult result = files.check(new FakeHostFacts());

    String shown = result + files.toString();
    boolean failed = result.problems().stream().anyMatch(p -> p.severity() == Severity.ERROR);
    assertEquals(failed, result instanceof ConfigResult.Rejected);
    for (int i = 0; i + 4 <= SECRET.length(); i++) {
      assertFalse(shown.contains(SECRET.substring(i, i + 4)), shown);
    }
  }

  /** Randomly replaces, inserts, deletes or repeats parts of the text. */
  private static String mutate(String text, Random random) {
    StringBuilder changed = new StringBuilder(text);
    for (int times = random.nextInt(6); times > 0 && changed.length() > 1; times--) {
      int at = random.nextInt(changed.length());
      int end = Math.min(changed.length(), at + random.nextInt(12));
      char other = BYTES.charAt(random.nextInt(BYTES.length()));
      List<Runnable> ways = new ArrayList<>();
      ways.add(() -> changed.setCharAt(at, other));
      ways.add(() -> changed.insert(at, other));
      ways.add(() -> changed.delete(at, end));
      ways.add(() -> changed.insert(at, changed.substring(at, end)));
      ways.get(random.nextInt(ways.size())).run();
    }
    return changed.toString();
  }
}
