package heartbeat4j.tools.common;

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
   * @param knownOptions the options, followed by "=" if they take a value
   */
  public static Optional<SimpleArguments> parse(
      List<String> arguments, int operands, String... knownOptions) {
    List<String> options = List.of(knownOptions);
    SimpleArguments parsed = new SimpleArguments(new ArrayList<>(), new TreeMap<>());
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      int valueAt = argument.indexOf('=') + 1;
      boolean accepted;
      if (options.contains(argument) && valueAt == 0) {
        accepted = parsed.options.put(argument, "") == null;
      } else if (options.contains(argument + "=") && i + 1 < arguments.size()) {
        i++;
        accepted = parsed.tryPutOption(argument, arguments.get(i));
      } else if (options.contains(argument.substring(0, valueAt))) {
        accepted =
            parsed.tryPutOption(argument.substring(0, valueAt - 1), argument.substring(valueAt));
      } else {
        accepted = isLiteralArgument(argument) && parsed.operands.add(argument);
      }
      if (!accepted) {
        return Optional.empty();
      }
    }
    return parsed.operands.size() == operands ? Optional.of(parsed) : Optional.empty();
  }

  private boolean tryPutOption(String option, String value) {
    return isLiteralArgument(value) && options.put(option, value) == null;
  }

  /** Excludes what picocli treats specially: options, "@" argument files and quotes. */
  private static boolean isLiteralArgument(String argument) {
    return !argument.isEmpty() && "-@\"'".indexOf(argument.charAt(0)) < 0;
  }

  public String operand(int index) {
    return operands.get(index);
  }

  public boolean has(String option) {
    return options.containsKey(option);
  }

  /** Empty if the option is absent. */
  public String optionValue(String option) {
    return options.getOrDefault(option, "");
  }
}
