package heartbeat4j.tools.status;

import java.util.List;
import java.util.Optional;

/**
 * What {@code ha status} is to print.
 *
 * @param group the operator's name for the only group to show
 */
public record StatusOptions(Format format, Optional<String> group, boolean coloured) {
  private static final List<String> FORMATS = List.of("--json", "--nagios", "--verbose", "-v");

  /** The output formats. */
  public enum Format {
    SHORT,
    VERBOSE,
    JSON,
    NAGIOS;

    static Format of(boolean json, boolean nagios, boolean verbose) {
      if (json || nagios) {
        return json ? JSON : NAGIOS;
      }
      return verbose ? VERBOSE : SHORT;
    }
  }

  /** Parses the common command lines; empty if the arguments need picocli. */
  public static Optional<StatusOptions> parse(List<String> arguments, boolean coloured) {
    List<String> formats = arguments.stream().filter(FORMATS::contains).toList();
    List<String> groups = arguments.stream().filter(it -> !FORMATS.contains(it)).toList();
    boolean json = formats.contains("--json");
    if (formats.size() > 1
        || groups.size() > (json ? 0 : 1)
        || !groups.stream().allMatch(StatusOptions::isLiteralArgument)) {
      return Optional.empty();
    }
    boolean verbose = formats.contains("--verbose") || formats.contains("-v");
    Format format = Format.of(json, formats.contains("--nagios"), verbose);
    return Optional.of(new StatusOptions(format, groups.stream().findFirst(), coloured));
  }

  /** Excludes what picocli treats specially: options, "@" argument files and quotes. */
  private static boolean isLiteralArgument(String argument) {
    return !argument.isEmpty() && "-@\"'".indexOf(argument.charAt(0)) < 0;
  }
}
