package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The heartbeat fields that carry an {@link OwnershipReport}. Lists are separated by spaces:
 *
 * <pre>
 * h4j_echo    NODE GENERATION BEAT ...                  numbers in hexadecimal
 * h4j_groups  GROUP STANCE VOTE TO MOVED-MILLISECONDS   "-" for none; MOVED only after "m"
 * h4j_list    SUM                                       these two in place of h4j_groups:
 * h4j_short   COUNT STANCE VOTE TO MOVED-MILLISECONDS   one row for COUNT groups of that list
 * </pre>
 */
final class OwnershipFields {
  private static final String NONE = "-";
  private static final int ECHO_TOKENS = 3;
  private static final int GROUP_TOKENS = 5;
  private static final int NODES_MAX = 1000;
  private static final int HEX_DIGITS_MAX = 13;
  private static final Function<String, Optional<List<OwnershipReport.Entry>>> GROUPS_PARSER =
      OwnershipFields::parseGroups;
  private static final Function<String, Optional<List<OwnershipReport.Run>>> RUNS_PARSER =
      OwnershipFields::parseRuns;

  private static final Map<String, Stance> STANCES =
      Arrays.stream(Stance.values())
          .collect(Collectors.toUnmodifiableMap(OwnershipFields::wireName, it -> it));

  private OwnershipFields() {}

  static void write(OwnershipReport report, List<Field> fields) {
    addTextField(fields, "h4j_ready", report.ready() ? "1" : "0");
    addTextField(fields, "h4j_quorate", report.quorate() ? "1" : "0");
    addTextField(fields, "h4j_patience", Long.toHexString(report.voteTimeout().toMillis()));
    addTextField(fields, "h4j_echo", formatEchoes(report.echoes()));
    StringBuilder groups = new StringBuilder();
    for (OwnershipReport.Entry entry : report.entries()) {
      appendRow(groups, entry.group().text(), entry.stance(), entry.vote(), entry.handover());
    }
    for (OwnershipReport.Run run : report.runs().map(OwnershipReport.Runs::all).orElse(List.of())) {
      appendRow(
          groups, Integer.toHexString(run.groups()), run.stance(), run.vote(), run.handover());
    }
    report.runs().ifPresent(runs -> addTextField(fields, "h4j_list", runs.list()));
    // A different field name keeps earlier releases from reading runs as groups.
    addTextField(fields, report.runs().isPresent() ? "h4j_short" : "h4j_groups", groups.toString());
    report.connectivity().ifPresent(it -> ConnectivityFields.write(it, fields));
  }

  static String formatEchoes(List<OwnershipReport.Echo> echoes) {
    StringBuilder text = new StringBuilder();
    for (OwnershipReport.Echo echo : echoes) {
      append(text, echo.node().text());
      append(text, Long.toHexString(echo.generation().number()));
      append(text, Long.toHexString(echo.beat()));
    }
    return text.toString();
  }

  private static void appendRow(
      StringBuilder text,
      String groupOrCount,
      Stance stance,
      Optional<NodeName> vote,
      Optional<OwnershipReport.Handover> handover) {
    append(text, groupOrCount);
    append(text, wireName(stance));
    append(text, vote.map(NodeName::text).orElse(NONE));
    append(text, handover.map(it -> it.to().text()).orElse(NONE));
    append(text, handover.map(OwnershipFields::formatManualMove).orElse(NONE));
  }

  private static void addTextField(List<Field> fields, String name, String value) {
    fields.add(Field.text(name, value));
  }

  static void append(StringBuilder text, String token) {
    text.append(token).append(' ');
  }

  private static String formatManualMove(OwnershipReport.Handover handover) {
    return handover.manual() ? "m" + Long.toHexString(handover.left().toMillis()) : NONE;
  }

  /** Empty when the message has no such fields. */
  static Optional<OwnershipReport> read(FieldMap map) {
    boolean compact = map.has("h4j_short");
    if (!compact && !map.has("h4j_groups")) {
      return Optional.empty();
    }
    map.requiredText("h4j_ready");
    map.requiredText("h4j_quorate");
    boolean ready = map.optionalFlag("h4j_ready").orElse(false);
    boolean quorate = map.optionalFlag("h4j_quorate").orElse(false);
    long voteTimeout = map.requiredHex("h4j_patience");
    Optional<List<OwnershipReport.Echo>> echoes = parseEchoes(map.requiredText("h4j_echo"));
    Optional<List<OwnershipReport.Entry>> entries =
        compact
            ? Optional.of(List.of())
            : map.parseCached(GROUPS_PARSER, map.requiredText("h4j_groups"));
    if (voteTimeout <= 0 || echoes.isEmpty() || entries.isEmpty()) {
      map.recordError("h4j_patience, h4j_echo or h4j_groups is malformed");
      return Optional.empty();
    }
    return Optional.of(
        new OwnershipReport(
            ready,
            quorate,
            Duration.ofMillis(voteTimeout),
            echoes.get(),
            entries.get(),
            compact ? readRuns(map) : Optional.empty(),
            ConnectivityFields.read(map)));
  }

  private static Optional<OwnershipReport.Runs> readRuns(FieldMap map) {
    Optional<List<OwnershipReport.Run>> runs =
        map.parseCached(RUNS_PARSER, map.requiredText("h4j_short"));
    if (runs.isEmpty()) {
      map.recordError("h4j_short is malformed");
      return Optional.empty();
    }
    return Optional.of(new OwnershipReport.Runs(map.requiredText("h4j_list"), runs.get()));
  }

  static Optional<List<OwnershipReport.Echo>> parseEchoes(String text) {
    return parseRows(text, ECHO_TOKENS, NODES_MAX, OwnershipFields::parseEcho);
  }

  private static Optional<List<OwnershipReport.Entry>> parseGroups(String text) {
    return parseRows(text, GROUP_TOKENS, OwnershipReport.ENTRIES_MAX, OwnershipFields::parseEntry);
  }

  private static Optional<List<OwnershipReport.Run>> parseRuns(String text) {
    return parseRows(text, GROUP_TOKENS, OwnershipReport.ENTRIES_MAX, OwnershipFields::parseRun);
  }

  private static Optional<OwnershipReport.Run> parseRun(List<String> tokens) {
    long count = isHex(tokens.getFirst()) ? parseHex(tokens.getFirst()) : 0;
    return parseEntry(tokens)
        .filter(_ -> 0 < count && count <= OwnershipReport.ENTRIES_MAX)
        .map(it -> new OwnershipReport.Run((int) count, it.stance(), it.vote(), it.handover()));
  }

  /** Parses rows of tokens; empty if one is malformed or incomplete, or if there are too many. */
  private static <T> Optional<List<T>> parseRows(
      String text, int width, int rowsMax, Function<List<String>, Optional<T>> reader) {
    List<String> tokens = new ArrayList<>(Arrays.asList(text.split(" ", -1)));
    tokens.removeIf(String::isEmpty);
    if (tokens.size() % width != 0 || tokens.size() > width * rowsMax) {
      return Optional.empty();
    }
    List<T> rows = new ArrayList<>();
    for (int i = 0; i < tokens.size(); i += width) {
      Optional<T> row = reader.apply(tokens.subList(i, i + width));
      if (row.isEmpty()) {
        return Optional.empty();
      }
      rows.add(row.get());
    }
    return Optional.of(List.copyOf(rows));
  }

  private static Optional<OwnershipReport.Echo> parseEcho(List<String> tokens) {
    boolean valid = NodeName.isValid(tokens.get(0)) && isHex(tokens.get(1)) && isHex(tokens.get(2));
    return valid
        ? Optional.of(
            new OwnershipReport.Echo(
                NodeName.of(tokens.get(0)),
                new Generation(parseHex(tokens.get(1))),
                parseHex(tokens.get(2))))
        : Optional.empty();
  }

  private static Optional<OwnershipReport.Entry> parseEntry(List<String> tokens) {
    String vote = tokens.get(2);
    String to = tokens.get(3);
    String moved = tokens.get(4);
    boolean manual = moved.startsWith("m") && isHex(moved.substring(1));
    boolean valid =
        NodeName.isValid(vote) && NodeName.isValid(to) && (manual || moved.equals(NONE));
    if (!valid) {
      return Optional.empty();
    }
    Duration remaining = manual ? Duration.ofMillis(parseHex(moved.substring(1))) : Duration.ZERO;
    return parseStance(tokens.get(1))
        .map(stance ->
            new OwnershipReport.Entry(
                new GroupName(tokens.get(0)),
                stance,
                parseNode(vote),
                parseNode(to).map(n -> new OwnershipReport.Handover(n, manual, remaining))));
  }

  static Optional<Stance> parseStance(String token) {
    return Optional.ofNullable(STANCES.get(token));
  }

  static String wireName(Stance stance) {
    return stance.name().toLowerCase(Locale.ROOT);
  }

  private static Optional<NodeName> parseNode(String token) {
    return token.equals(NONE) ? Optional.empty() : Optional.of(NodeName.of(token));
  }

  /** Whether it is a hexadecimal number that fits a long even when multiplied by 1000. */
  static boolean isHex(String token) {
    for (int i = 0; i < token.length(); i++) {
      char c = token.charAt(i);
      if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
        return false;
      }
    }
    return !token.isEmpty() && token.length() <= HEX_DIGITS_MAX;
  }

  static long parseHex(String token) {
    return Long.parseLong(token, 16);
  }
}
