package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.message.ConfigDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigDigestFieldsTest {
  private static final TreeMap<String, String> SUMS =
      new TreeMap<>(Map.of(ConfigDigest.GROUPS, "Zk3x0P", "times", "a-_9bc"));

  private static ConfigDigest roundTrip(ConfigDigest digest) {
    List<Field> fields = new ArrayList<>();
    ConfigDigestFields.write(digest, fields);
    FieldMap map = new FieldMap(fields);
    ConfigDigest read = ConfigDigestFields.read(map);
    assertEquals(Optional.empty(), map.firstError());
    return read;
  }

  @Test
  void digestSurvivesARoundTrip() {
    ConfigDigest.Held held =
        new ConfigDigest.Held(
            new TreeSet<>(List.of("abcdef", "ABCDEF")),
            new TreeSet<>(),
            new TreeSet<>(List.of("123456")),
            new TreeSet<>(List.of("654321")),
            new ConfigDigest.Dependencies(
                new TreeMap<>(Map.of("abcdef", "uvwxyz")),
                new TreeSet<>(List.of("abcdef", "uvwxyz"))));
    ConfigDigest digest = new ConfigDigest(SUMS, Optional.of(held));
    assertEquals(digest, roundTrip(digest));
    assertEquals(ConfigDigest.NONE, roundTrip(ConfigDigest.NONE));
  }

  @Test
  void tooManyChecksumsAreEncodedAsAWildcard() {
    TreeSet<String> many =
        IntStream.rangeClosed(0, ConfigDigest.Held.SUMS_MAX)
            .mapToObj(i -> "n" + i)
            .collect(Collectors.toCollection(TreeSet::new));
    TreeMap<String, String> roles = new TreeMap<>();
    many.forEach(it -> roles.put(it, it));
    ConfigDigest.Held sent =
        new ConfigDigest.Held(
            many,
            new TreeSet<>(),
            new TreeSet<>(),
            new TreeSet<>(),
            new ConfigDigest.Dependencies(roles, many));

    ConfigDigest.Held read =
        roundTrip(new ConfigDigest(SUMS, Optional.of(sent))).held().orElseThrow();

    assertEquals("[*]", read.runs().toString());
    assertEquals("{*=*}", read.dependencies().roles().toString());
    assertEquals(ConfigDigest.Held.SUMS_MAX, read.dependencies().known().size());
  }

  @Test
  void earlierReleaseMayHaveAnyGroupAndListsNoDependency() {
    FieldMap map =
        new FieldMap(
            List.of(
                Field.text("h4j_files", "haresources=abc"),
                Field.text("h4j_runs", "abcdef"),
                Field.text("h4j_wants", ""),
                Field.text("h4j_lines", "123456")));

    ConfigDigest.Held held = ConfigDigestFields.read(map).held().orElseThrow();

    assertEquals(Optional.empty(), map.firstError());
    assertTrue(ConfigDigest.Held.mayContain(held.groups(), "654321"));
    assertEquals(ConfigDigest.Dependencies.NONE, held.dependencies());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "times=abc", "haresources", "haresources=a=b", "HARESOURCES=abc"})
  void malformedChecksumsAreRejected(String text) {
    FieldMap map = new FieldMap(List.of(Field.text("h4j_files", text)));
    assertEquals(ConfigDigest.NONE, ConfigDigestFields.read(map));
    assertTrue(map.firstError().isPresent());
  }
}
