package heartbeat4j.wire;

import heartbeat4j.core.message.ConfigDigest;
import heartbeat4j.core.message.ConfigDigest.Held;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The heartbeat fields that carry a {@link ConfigDigest}.
 *
 * <pre>
 * h4j_files  NAME=SUM ...   settings that must match, such as haresources=Zk3x0P times=...
 * h4j_runs   SUM ...        while haresources differs: resources that may run there,
 * h4j_wants  SUM ...        resources that the node wants to start,
 * h4j_lines  SUM ...        and its haresources lines; * means too many to list
 * </pre>
 */
final class ConfigDigestFields {
    /** Well above the number of digest kinds; a longer list is malformed. */
    private static final int KINDS_MAX = 50;

    private static final Pattern KIND = Pattern.compile("[a-z_]{1,30}=[A-Za-z0-9_-]{1,20}");
    private static final Pattern SUM = Pattern.compile("[A-Za-z0-9_-]{1,20}|\\*");

    private ConfigDigestFields() {}

    static void write(ConfigDigest files, List<Field> fields) {
        if (!files.sums().isEmpty()) {
            fields.add(
                    Field.text(
                            "h4j_files",
                            files.sums().entrySet().stream()
                                    .map(sum -> sum.getKey() + "=" + sum.getValue())
                                    .collect(Collectors.joining(" "))));
        }
        files.held()
                .ifPresent(
                        held -> {
                            fields.add(Field.text("h4j_runs", String.join(" ", held.runs())));
                            fields.add(Field.text("h4j_wants", String.join(" ", held.wants())));
                            fields.add(Field.text("h4j_lines", String.join(" ", held.lines())));
                        });
    }

    static ConfigDigest read(FieldMap map) {
        if (!map.has("h4j_files")) {
            return ConfigDigest.NONE;
        }
        List<String> words = words(map, "h4j_files", KIND, KINDS_MAX);
        SortedMap<String, String> sums = new TreeMap<>();
        for (String word : words) {
            String[] parts = word.split("=", 2);
            sums.put(parts[0], parts[1]);
        }
        if (!sums.containsKey(ConfigDigest.GROUPS)) {
            map.fail("h4j_files does not name " + ConfigDigest.GROUPS);
            return ConfigDigest.NONE;
        }
        return new ConfigDigest(
                sums, map.has("h4j_runs") ? Optional.of(held(map)) : Optional.empty());
    }

    private static Held held(FieldMap map) {
        return new Held(sums(map, "h4j_runs"), sums(map, "h4j_wants"), sums(map, "h4j_lines"));
    }

    private static SortedSet<String> sums(FieldMap map, String name) {
        return new TreeSet<>(words(map, name, SUM, Held.SUMS_MAX));
    }

    private static List<String> words(FieldMap map, String name, Pattern word, int most) {
        String text = map.required(name);
        List<String> words = text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
        if (words.size() > most || !words.stream().allMatch(w -> word.matcher(w).matches())) {
            map.fail(name + " is malformed");
            return List.of();
        }
        return words;
    }
}
