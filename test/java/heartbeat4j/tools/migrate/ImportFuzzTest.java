package heartbeat4j.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.tools.migrate.KeepalivedImport.Input;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Tests that an import of any input yields files or errors, and never throws. */
@Tag("slow")
class ImportFuzzTest {
  private static final String BYTES = " \t\n\r{}\"'\\#!$~@()/=.:-0159aV\u00e2\u00ff";
  static final List<String> SAMPLES = samples();

  private static List<String> samples() {
    List<String> samples = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("test/config/imports"))) {
      for (Path file : files.sorted().toList()) {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        for (String part : text.split("(?m)^(?:=== |>>>|--- ).*\n")) {
          samples.add(part);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return samples;
  }

  @Property(tries = 4000, seed = "1", shrinking = ShrinkingMode.BOUNDED)
  void importOfMutatedFilesNeverThrows(@ForAll Random random) {
    Input alice = new Input("alice", "alice.conf", mutate(random));
    Input bob = new Input("bob", "bob.conf", mutate(random));
    List<Input> inputs = random.nextBoolean() ? List.of(alice) : List.of(alice, bob);

    ImportResult imported =
        KeepalivedImport.run(inputs, List.of(), IncludeResolver.NONE, "00".repeat(32));

    assertEquals(
        imported, KeepalivedImport.run(inputs, List.of(), IncludeResolver.NONE, "00".repeat(32)));
  }

  /** Long runs of one piece overflow the stack of a recursive pattern, or multiply lines. */
  @Property(tries = 300, seed = "1", shrinking = ShrinkingMode.OFF)
  void importOfRepetitiveFilesThatIncludeEachOtherNeverThrows(@ForAll Random random) {
    Map<String, String> files = new HashMap<>();
    for (String name : List.of("a", "b", "c")) {
      StringBuilder text = new StringBuilder(mutate(random));
      int at = random.nextInt(text.length() + 1);
      String piece = text.substring(at, Math.min(text.length(), at + random.nextInt(1, 4)));
      text.insert(at, piece.repeat(random.nextInt(1500)));
      files.put(name, "include " + "abc".charAt(random.nextInt(3)) + "\n" + text);
    }
    IncludeResolver includes =
        (name, _) -> List.of(new IncludeResolver.Source(name, files.getOrDefault(name, "")));

    assertDoesNotThrow(() ->
        KeepalivedImport.run(
            List.of(new Input("alice", "a", files.get("a"))),
            List.of("bob"),
            includes,
            "00".repeat(32)));
  }

  @Property(tries = 2000, seed = "1", shrinking = ShrinkingMode.BOUNDED)
  void ldirectordImportIsIdempotent(@ForAll Random random) {
    if (LdirectordImport.run("a", mutate(random)) instanceof ImportResult.Ready once) {
      String text = once.files().get(LdirectordImport.LDIRECTORD_CF);

      ImportResult.Ready again =
          assertInstanceOf(ImportResult.Ready.class, LdirectordImport.run("a", text), text);

      assertEquals(text, again.files().get(LdirectordImport.LDIRECTORD_CF));
    }
  }

  private static String mutate(Random random) {
    return mutate(SAMPLES.get(random.nextInt(SAMPLES.size())), random.nextInt(6), random);
  }

  static String mutate(String sample, int mutations, Random random) {
    StringBuilder text = new StringBuilder(sample);
    for (int i = mutations; i > 0; i--) {
      int at = random.nextInt(text.length() + 1);
      int end = Math.min(text.length(), at + random.nextInt(20));
      switch (random.nextInt(3)) {
        case 0 -> text.insert(at, BYTES.charAt(random.nextInt(BYTES.length())));
        case 1 -> text.delete(at, end);
        default -> text.insert(at, text.substring(at, end));
      }
    }
    return text.toString();
  }
}
