package heartbeat4j.tools.migrate.syntax;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Expands a line that stands for several: {@code ~SEQ(N, 1, 3) text ${N}} or {@code ~LST(N, a, b)
 * text ${N}}. Each round becomes the definitions of its variables, followed by the text.
 */
final class Repetition {
  private static final Pattern SEQUENCE =
      Pattern.compile("(?s)~SEQ(x?)\\s*\\(\\s*([^\\s,)]+)\\s*,([^)]*)\\)\\s*(.*)");
  private static final Pattern LIST = Pattern.compile("(?s)~LST\\s*\\(([^)]*)\\)\\s*(.*)");

  private Repetition() {}

  /**
   * Returns the lines lazily, because they may exceed any limit; empty if the line is invalid.
   *
   * @param substitute replaces the references to definitions in the numbers of a sequence
   */
  static Optional<Stream<String>> expand(String text, UnaryOperator<String> substitute) {
    Matcher sequence = SEQUENCE.matcher(text);
    if (sequence.matches()) {
      try {
        return expandSequence(sequence, substitute.apply(sequence.group(3)));
      } catch (NumberFormatException _) {
        return Optional.empty();
      }
    }
    Matcher list = LIST.matcher(text);
    return list.matches() ? expandList(list.group(1), list.group(2)) : Optional.empty();
  }

  private static Optional<Stream<String>> expandSequence(Matcher form, String limits) {
    List<Long> numbers =
        splitAtCommas(limits).stream().map(it -> it.isEmpty() ? 0 : Long.decode(it)).toList();
    long last = numbers.getLast();
    long first = numbers.size() > 1 ? numbers.getFirst() : last < 0 ? -1 : 1;
    long step = numbers.size() > 2 ? numbers.get(1) : first <= last ? 1 : -1;
    int radix = form.group(1).isEmpty() ? 10 : 16;
    if (numbers.size() > 3
        || step == 0
        || (step > 0 ? first > last : first < last)
        || (radix == 16 && Math.min(first, last) < 0)) {
      return Optional.empty();
    }
    return Optional.of(
        LongStream.iterate(first, i -> step > 0 ? i <= last : i >= last, i -> i + step)
            .mapToObj(i -> definition(form.group(2), Long.toString(i, radix)))
            .flatMap(definition -> Stream.of(definition, form.group(4))));
  }

  /** The first entry names the variables. Braces enclose an entry with several. */
  private static Optional<Stream<String>> expandList(String text, String rest) {
    List<List<String>> entries =
        Arrays.stream(text.split(",(?![^{]*\\})", -1))
            .map(entry -> entry.strip().replaceFirst("^\\{(.*)\\}$", "$1"))
            .map(Repetition::splitAtCommas)
            .toList();
    List<String> names = entries.getFirst();
    if (entries.stream().anyMatch(it -> it.size() > names.size() || !arePlainWords(it))) {
      return Optional.empty();
    }
    List<String> lines = new ArrayList<>();
    for (List<String> values : entries.subList(1, entries.size())) {
      for (int i = 0; i < names.size(); i++) {
        lines.add(definition(names.get(i), i < values.size() ? values.get(i) : ""));
      }
      lines.add(rest);
    }
    return lines.isEmpty() ? Optional.empty() : Optional.of(lines.stream());
  }

  private static boolean arePlainWords(List<String> words) {
    return String.join("", words).matches("[^\\s{}]*");
  }

  private static List<String> splitAtCommas(String text) {
    return Arrays.stream(text.split(",", -1)).map(String::strip).toList();
  }

  private static String definition(String name, String value) {
    return "$" + name + "=" + value;
  }
}
