package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.tools.agent.NodeNetwork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lines of an ha.cf, for edits that keep its comments and layout. It validates nothing. */
record HaCfText(List<Line> lines) {
  private static final Pattern NODES_OPTION =
      Pattern.compile("^(\\s*(?:track_|notify)[^#\"]*?\\snodes=)([^\\s#]+)");

  /** One line, without its newline. */
  record Line(String text) {
    List<String> words() {
      return ConfigText.splitValues(ConfigText.beforeAnyOf("#", text));
    }

    /** Word 0 is the directive; a missing word is empty. */
    String word(int index) {
      return words().stream().skip(index).findFirst().orElse("");
    }

    boolean is(Directive... directives) {
      return is(List.of(directives));
    }

    boolean is(List<Directive> directives) {
      return Directive.named(word(0)).filter(directives::contains).isPresent();
    }

    boolean mentions(String word) {
      return words().stream().skip(1).anyMatch(word::equalsIgnoreCase);
    }

    /** As {@link #mentions}, but also as the value of an option, or in quotation marks. */
    boolean hasArgument(String value) {
      return words().stream().skip(1).anyMatch(it -> valueOf(it).equalsIgnoreCase(value));
    }

    static String valueOf(String word) {
      return word.replaceAll(".*=|\"", "");
    }

    Line withWords(List<String> changed) {
      return changed.equals(words())
          ? this
          : new Line(
              String.join(" ", changed)
                  + (text.contains("#") ? " " + text.substring(text.indexOf('#')) : ""));
    }

    /** The words after the directive. A host may well be called "witness". */
    List<String> names() {
      return words().stream().skip(1).toList();
    }

    Line withNames(List<String> names) {
      return withWords(Stream.concat(Stream.of(word(0)), names.stream()).toList());
    }

    Line withWord(int index, String word) {
      List<String> changed = new ArrayList<>(words());
      changed.set(index, word);
      return withWords(changed);
    }

    /** The nodes to which a check or notification is limited; empty if it applies to all. */
    List<String> limitedTo() {
      return NODES_OPTION
          .matcher(text)
          .results()
          .flatMap(it -> ConfigText.splitValues(ConfigText.lowerCase(it.group(2))).stream())
          .toList();
    }

    Line withLimit(List<String> nodes) {
      return new Line(
          NODES_OPTION
              .matcher(text)
              .replaceFirst("$1" + Matcher.quoteReplacement(String.join(",", nodes))));
    }

    boolean isUnicast() {
      return is(DirectiveKinds.UNICAST_LINKS) && words().size() > 2;
    }

    /** The directive and the interface, which the lines of one link share. */
    String link() {
      return word(0) + " " + word(1);
    }
  }

  static HaCfText of(String text) {
    return new HaCfText(
        Stream.of(PlainText.normalize(text).split("\n", -1)).map(Line::new).toList());
  }

  String text() {
    return lines.stream().map(Line::text).collect(Collectors.joining("\n"));
  }

  List<Line> select(Predicate<Line> condition) {
    return lines.stream().filter(condition).toList();
  }

  /** The nodes and witnesses, in lower case. */
  List<String> members() {
    return namesOf(Directive.NODE, Directive.WITNESS);
  }

  List<String> namesOf(Directive... directives) {
    return namesOf(List.of(directives));
  }

  List<String> namesOf(List<Directive> directives) {
    return select(it -> it.is(directives)).stream()
        .flatMap(it -> it.words().stream().skip(1))
        .map(ConfigText::lowerCase)
        .distinct()
        .toList();
  }

  /** The ucast and ucast6 lines, grouped by link. */
  Collection<List<Line>> unicastLinks() {
    return select(Line::isUnicast).stream()
        .collect(Collectors.groupingBy(Line::link, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  /** The ucast destinations that belong to none of these hosts. */
  List<String> unicastDestinationsExcept(List<NodeNetwork> hosts) {
    return select(Line::isUnicast).stream()
        .map(it -> it.word(2))
        .filter(destination -> hosts.stream().noneMatch(it -> it.isNamedBy(destination)))
        .toList();
  }

  /** Replaces the selected lines one by one, in place; further lines follow the last of them. */
  HaCfText replace(Predicate<Line> selected, List<Line> replacements) {
    Deque<Line> rest = new ArrayDeque<>(replacements);
    int remaining = select(selected).size();
    List<Line> changed = new ArrayList<>();
    for (Line line : lines) {
      if (!selected.test(line)) {
        changed.add(line);
      } else if (--remaining == 0) {
        changed.addAll(rest);
      } else if (!rest.isEmpty()) {
        changed.add(rest.remove());
      }
    }
    return new HaCfText(changed);
  }

  HaCfText insertAfter(Line anchor, Line line) {
    List<Line> changed = new ArrayList<>(lines);
    changed.add(lines.lastIndexOf(anchor) + 1, line);
    return new HaCfText(changed);
  }

  HaCfText without(Predicate<Line> condition) {
    return new HaCfText(select(condition.negate()));
  }
}
