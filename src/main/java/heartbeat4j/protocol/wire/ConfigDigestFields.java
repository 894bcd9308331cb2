package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.ConfigDigest.Dependencies;
import heartbeat4j.protocol.model.message.ConfigDigest.Held;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The heartbeat fields that carry a {@link ConfigDigest}.
 *
 * <pre>
 * h4j_files  NAME=SUM ...   settings that must match, such as haresources=Zk3x0P times=...
 * h4j_runs   SUM ...        while haresources differs: resources that may run there,
 * h4j_wants  SUM ...        resources that the node wants to start,
 * h4j_lines  SUM ...        its haresources lines,
 * h4j_names  SUM ...        and the names of its groups; * means too many to list
 * h4j_roles  SUM=SUM ...    the services and disks that it runs or wants, each with its role,
 * h4j_known  SUM ...        and the resources and roles that were configured together with them
 * </pre>
 */
final class ConfigDigestFields {
  /** Well above the number of digest kinds; a longer list is malformed. */
  private static final int KINDS_MAX = 50;

  private static final Pattern KIND = Pattern.compile("[a-z_]{1,30}=[A-Za-z0-9_-]{1,20}");
  private static final Pattern CHECKSUM = Pattern.compile("[A-Za-z0-9_-]{1,20}|\\*");
  private static final Pattern ROLE =
      Pattern.compile("[A-Za-z0-9_-]{1,20}=[A-Za-z0-9_-]{1,20}|\\*=\\*");
  private static final Function<String, Optional<ConfigDigest>> FILES_PARSER =
      ConfigDigestFields::parseDigest;
  private static final Function<String, Optional<SortedSet<String>>> SUMS_PARSER =
      ConfigDigestFields::parseChecksums;
  private static final Function<String, Optional<SortedMap<String, String>>> ROLES_PARSER =
      ConfigDigestFields::parseRoles;

  private ConfigDigestFields() {}

  static void write(ConfigDigest digest, List<Field> fields) {
    if (!digest.sums().isEmpty()) {
      fields.add(Field.text("h4j_files", joinPairs(digest.sums())));
    }
    digest
        .held()
        .ifPresent(held -> {
          fields.add(Field.text("h4j_runs", String.join(" ", held.runs())));
          fields.add(Field.text("h4j_wants", String.join(" ", held.wants())));
          fields.add(Field.text("h4j_lines", String.join(" ", held.lines())));
          fields.add(Field.text("h4j_names", String.join(" ", held.groups())));
          writeDependencies(held.dependencies(), fields);
        });
  }

  private static void writeDependencies(Dependencies dependencies, List<Field> fields) {
    if (!dependencies.roles().isEmpty()) {
      fields.add(Field.text("h4j_roles", joinPairs(dependencies.roles())));
      fields.add(Field.text("h4j_known", String.join(" ", dependencies.known())));
    }
  }

  private static String joinPairs(SortedMap<String, String> pairs) {
    StringJoiner text = new StringJoiner(" ");
    pairs.forEach((key, value) -> text.add(key + "=" + value));
    return text.toString();
  }

  static ConfigDigest read(FieldMap map) {
    if (!map.has("h4j_files")) {
      return ConfigDigest.NONE;
    }
    ConfigDigest digest =
        parseRequiredField(map, "h4j_files", FILES_PARSER).orElse(ConfigDigest.NONE);
    if (!digest.sums().containsKey(ConfigDigest.GROUPS)) {
      map.recordError("h4j_files does not name " + ConfigDigest.GROUPS);
      return ConfigDigest.NONE;
    }
    return map.has("h4j_runs")
        ? new ConfigDigest(digest.sums(), Optional.of(readResourceChecksums(map)))
        : digest;
  }

  private static Optional<ConfigDigest> parseDigest(String text) {
    return splitTokens(text, KIND, KINDS_MAX)
        .map(tokens -> new ConfigDigest(splitPairs(tokens), Optional.empty()));
  }

  private static Optional<SortedMap<String, String>> parseRoles(String text) {
    return splitTokens(text, ROLE, Held.SUMS_MAX).map(ConfigDigestFields::splitPairs);
  }

  private static SortedMap<String, String> splitPairs(List<String> tokens) {
    SortedMap<String, String> sums = new TreeMap<>();
    for (String token : tokens) {
      String[] parts = token.split("=", 2);
      sums.put(parts[0], parts[1]);
    }
    return Collections.unmodifiableSortedMap(sums);
  }

  private static Held readResourceChecksums(FieldMap map) {
    return new Held(
        readChecksums(map, "h4j_runs"),
        readChecksums(map, "h4j_wants"),
        readChecksums(map, "h4j_lines"),
        map.has("h4j_names") ? readChecksums(map, "h4j_names") : new TreeSet<>(List.of(Held.MANY)),
        map.has("h4j_roles") ? readDependencies(map) : Dependencies.NONE);
  }

  private static Dependencies readDependencies(FieldMap map) {
    return new Dependencies(
        parseRequiredField(map, "h4j_roles", ROLES_PARSER).orElseGet(TreeMap::new),
        readChecksums(map, "h4j_known"));
  }

  private static SortedSet<String> readChecksums(FieldMap map, String name) {
    return parseRequiredField(map, name, SUMS_PARSER).orElseGet(TreeSet::new);
  }

  private static Optional<SortedSet<String>> parseChecksums(String text) {
    return splitTokens(text, CHECKSUM, Held.SUMS_MAX)
        .map(sums -> Collections.unmodifiableSortedSet(new TreeSet<>(sums)));
  }

  private static <T> Optional<T> parseRequiredField(
      FieldMap map, String name, Function<String, Optional<T>> parser) {
    Optional<T> value = map.parseCached(parser, map.requiredText(name));
    if (value.isEmpty()) {
      map.recordError(name + " is malformed");
    }
    return value;
  }

  private static Optional<List<String>> splitTokens(String text, Pattern token, int tokensMax) {
    List<String> tokens = text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    boolean valid =
        tokens.size() <= tokensMax && tokens.stream().allMatch(token.asMatchPredicate());
    return valid ? Optional.of(tokens) : Optional.empty();
  }
}
