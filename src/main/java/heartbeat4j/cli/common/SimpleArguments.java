package heartbeat4j.cli.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Parses the common forms of {@code ha} arguments without picocli. All other forms, valid or not,
 * are left to picocli.
 *
 * @param options values by option name; empty for an option without a value
 */
public record SimpleArguments(List<String> operands, Map<String, String> options) {
    /**
     * Parses the arguments; empty if they need picocli.
     *
     * @param known the options, followed by "=" if they take a value
     */
    public static Optional<SimpleArguments> read(
            List<String> arguments, int operands, String... known) {
        List<String> options = List.of(known);
        SimpleArguments read = new SimpleArguments(new ArrayList<>(), new TreeMap<>());
        for (int i = 0; i < arguments.size(); i++) {
            String word = arguments.get(i);
            int valueAt = word.indexOf('=') + 1;
            boolean fits;
            if (options.contains(word) && valueAt == 0) {
                fits = read.options.put(word, "") == null;
            } else if (options.contains(word + "=") && i + 1 < arguments.size()) {
                i++;
                fits = read.putOption(word, arguments.get(i));
            } else if (options.contains(word.substring(0, valueAt))) {
                fits = read.putOption(word.substring(0, valueAt - 1), word.substring(valueAt));
            } else {
                fits = isPlain(word) && read.operands.add(word);
            }
            if (!fits) {
                return Optional.empty();
            }
        }
        return read.operands.size() == operands ? Optional.of(read) : Optional.empty();
    }

    private boolean putOption(String option, String value) {
        return isPlain(value) && options.put(option, value) == null;
    }

    /** Excludes what picocli treats specially: options, "@" argument files and quotes. */
    private static boolean isPlain(String word) {
        return !word.isEmpty() && "-@\"'".indexOf(word.charAt(0)) < 0;
    }

    public String operand(int index) {
        return operands.get(index);
    }

    public boolean has(String option) {
        return options.containsKey(option);
    }

    /** Empty if the option is absent. */
    public String value(String option) {
        return options.getOrDefault(option, "");
    }
}
