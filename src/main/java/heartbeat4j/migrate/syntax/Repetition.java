package heartbeat4j.migrate.syntax;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line that expands to several: {@code ~SEQ(N, 1, 3) text ${N}} or {@code ~LST(N, a, b) text
 * ${N}}.
 *
 * @param rounds the values of each repetition
 * @param rest what is repeated
 */
record Repetition(List<Map<String, String>> rounds, String rest) {
    /** A longer sequence is rejected as a probable typo. */
    static final int ROUNDS_MAX = 65_536;

    private static final Pattern FORM =
            Pattern.compile("(?s)\\s*~(SEQx?|LST)\\(([^()]*)\\)\\s*(.*)");
    private static final Pattern ENTRY =
            Pattern.compile("\\s*(?:\\{([^{}]*)\\}|([^,{}]+))\\s*(?:,|$)");

    static boolean isRepetition(String text) {
        return text.stripLeading().startsWith("~SEQ") || text.stripLeading().startsWith("~LST");
    }

    static Optional<Repetition> parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return Optional.empty();
        }
        List<List<String>> entries = parseEntries(form.group(2));
        if (entries.size() < 2) {
            return Optional.empty();
        }
        try {
            List<Map<String, String>> rounds =
                    form.group(1).equals("LST")
                            ? expandList(entries)
                            : expandSequence(entries, form.group(1).equals("SEQx"));
            return rounds.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Repetition(rounds, form.group(3)));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    private static List<List<String>> parseEntries(String text) {
        List<List<String>> entries = new ArrayList<>();
        Matcher entry = ENTRY.matcher(text);
        while (entry.find()) {
            String words = entry.group(1) != null ? entry.group(1) : entry.group(2);
            entries.add(List.of(words.strip().split("\\s*,\\s*", -1)));
        }
        return entries;
    }

    private static List<Map<String, String>> expandList(List<List<String>> entries) {
        List<String> names = entries.getFirst();
        List<Map<String, String>> rounds = new ArrayList<>();
        for (List<String> values : entries.subList(1, entries.size())) {
            if (values.size() != names.size()) {
                return List.of();
            }
            Map<String, String> round = new LinkedHashMap<>();
            for (int i = 0; i < names.size(); i++) {
                round.put(names.get(i), values.get(i));
            }
            rounds.add(round);
        }
        return rounds;
    }

    private static List<Map<String, String>> expandSequence(
            List<List<String>> entries, boolean hex) {
        String name = entries.getFirst().getFirst();
        int size = entries.size();
        long last = Long.decode(entries.getLast().getFirst());
        long first = size > 2 ? Long.decode(entries.get(1).getFirst()) : last > 0 ? 1 : -1;
        long step = size > 3 ? Long.decode(entries.get(2).getFirst()) : last >= first ? 1 : -1;
        if (size > 4 || step == 0 || Math.abs((last - first) / step) >= ROUNDS_MAX) {
            return List.of();
        }
        List<Map<String, String>> rounds = new ArrayList<>();
        for (long i = first; step > 0 ? i <= last : i >= last; i += step) {
            rounds.add(Map.of(name, hex ? Long.toHexString(i) : Long.toString(i)));
        }
        return rounds;
    }
}
