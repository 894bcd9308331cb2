package heartbeat4j.tools.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses short options as getopt(3) does, with its messages: scripts rely on options after
 * operands, combined options and {@code --}.
 *
 * @param options the valid options, in order
 * @param errors getopt's error message for each invalid option; most programs stop at the first
 * @param operands the arguments that are not options
 */
public record Getopt(List<Option> options, List<String> errors, List<String> operands) {
  public Getopt {
    options = List.copyOf(options);
    errors = List.copyOf(errors);
    operands = List.copyOf(operands);
  }

  /** An option and its argument, which is empty if it takes none. */
  record Option(char letter, String argument) {}

  /** Whether the arguments contain {@code --help}. */
  public static boolean isHelpRequested(List<String> arguments) {
    return arguments.contains("--help");
  }

  /**
   * Parses the arguments of one program.
   *
   * @param letters the valid options, each followed by ":" if it takes an argument
   */
  public static Getopt parse(String program, String letters, List<String> arguments) {
    List<Option> options = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    List<String> operands = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (argument.equals("--")) {
        operands.addAll(arguments.subList(i + 1, arguments.size()));
        break;
      }
      if (argument.length() < 2 || argument.charAt(0) != '-') {
        operands.add(argument);
        continue;
      }
      for (int at = 1; at < argument.length(); at++) {
        char letter = argument.charAt(at);
        int letterIndex = letter == ':' ? -1 : letters.indexOf(letter);
        if (letterIndex < 0) {
          errors.add(program + ": invalid option -- '" + letter + "'");
          continue;
        }
        if (!letters.startsWith(":", letterIndex + 1)) {
          options.add(new Option(letter, ""));
        } else if (at + 1 < argument.length()) {
          options.add(new Option(letter, argument.substring(at + 1)));
          break;
        } else if (i + 1 < arguments.size()) {
          options.add(new Option(letter, arguments.get(++i)));
        } else {
          errors.add(program + ": option requires an argument -- '" + letter + "'");
        }
      }
    }
    return new Getopt(options, errors, operands);
  }

  /** The first error message. */
  public Optional<String> firstError() {
    return errors.stream().findFirst();
  }

  public boolean has(char letter) {
    return count(letter) > 0;
  }

  public int count(char letter) {
    return (int) options.stream().filter(option -> option.letter() == letter).count();
  }

  /** The argument of the option's last occurrence. */
  public Optional<String> argument(char letter) {
    return options.reversed().stream()
        .filter(option -> option.letter() == letter)
        .map(Option::argument)
        .findFirst();
  }
}
