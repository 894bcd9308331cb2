package heartbeat4j.tools.status;

import heartbeat4j.tools.common.SimpleArguments;
import java.util.List;
import java.util.Optional;

/**
 * What {@code ha status} is to print.
 *
 * @param group the operator's name for the only group to show
 */
public record StatusOptions(Format format, Optional<String> group, boolean coloured) {
  private static final String[] FORMATS = {"--json", "--nagios", "--verbose", "-v"};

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
    return SimpleArguments.parse(arguments, 0, FORMATS)
        .or(() -> SimpleArguments.parse(arguments, 1, FORMATS).filter(it -> !it.has("--json")))
        .filter(it -> it.options().size() <= 1)
        .map(
            it ->
                new StatusOptions(
                    selectedFormat(it), it.operands().stream().findFirst(), coloured));
  }

  private static Format selectedFormat(SimpleArguments parsed) {
    boolean verbose = parsed.has("--verbose") || parsed.has("-v");
    return Format.of(parsed.has("--json"), parsed.has("--nagios"), verbose);
  }
}
