package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.MemberReport;
import heartbeat4j.protocol.model.message.MemberReport.Stage;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.policy.MemberList;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The heartbeat fields that carry a {@link MemberReport}.
 *
 * <pre>
 * h4j_members  see {@link MemberList#encode}
 * h4j_change   STAGE [KIND NODE GENERATION SEQUENCE] ...    absent while all nodes agree
 * </pre>
 *
 * KIND is u for an unaccounted node, e for an echo and s for a stopped node. The numbers are
 * hexadecimal, and 0 where the kind has none.
 */
final class MemberFields {
  private static final String MEMBERS = "h4j_members";
  private static final String CHANGE = "h4j_change";
  private static final int COLUMNS = 4;
  private static final Function<String, Optional<MemberList>> LIST_PARSER = MemberList::parse;

  private MemberFields() {}

  static void write(MemberReport report, List<Field> fields) {
    fields.add(Field.text(MEMBERS, report.members().encode()));
    StringJoiner text = new StringJoiner(" ").add(wireName(report.stage()));
    report.unaccounted().forEach(node -> text.add(formatRow("u", node, Generation.UNKNOWN, 0)));
    report.echoes().forEach(it -> text.add(formatRow("e", it.node(), it.generation(), it.beat())));
    report.stopped().forEach((node, generation) -> text.add(formatRow("s", node, generation, 0)));
    if (!text.toString().equals(wireName(Stage.SETTLED))) {
      fields.add(Field.text(CHANGE, text.toString()));
    }
  }

  private static String wireName(Stage stage) {
    return stage.name().toLowerCase(Locale.ROOT);
  }

  private static String formatRow(
      String kind, NodeName node, Generation generation, long sequence) {
    return String.join(
        " ", kind, node.text(), Long.toHexString(generation.number()), Long.toHexString(sequence));
  }

  static Optional<MemberReport> read(FieldMap map) {
    Optional<String> members = map.optionalText(MEMBERS);
    if (members.isEmpty()) {
      return Optional.empty();
    }
    Optional<String> change = map.optionalText(CHANGE);
    Optional<MemberReport> report =
        map.parseCached(LIST_PARSER, members.get())
            .flatMap(list ->
                change.isEmpty()
                    ? Optional.of(MemberReport.settled(list))
                    : parseMemberChange(list, List.of(change.get().split(" ", -1))));
    if (report.isEmpty()) {
      map.recordError(MEMBERS + " or " + CHANGE + " is malformed");
    }
    return report;
  }

  private static Optional<MemberReport> parseMemberChange(MemberList list, List<String> tokens) {
    if (tokens.size() % COLUMNS != 1) {
      return Optional.empty();
    }
    SortedSet<NodeName> unaccounted = new TreeSet<>();
    List<Echo> echoes = new ArrayList<>();
    SortedMap<NodeName, Generation> stopped = new TreeMap<>();
    for (int i = 1; i < tokens.size(); i += COLUMNS) {
      OptionalLong number = Numbers.parse(tokens.get(i + 2), 16);
      OptionalLong sequence = Numbers.parse(tokens.get(i + 3), 16);
      if (!NodeName.isValid(tokens.get(i + 1)) || number.isEmpty() || sequence.isEmpty()) {
        return Optional.empty();
      }
      NodeName node = NodeName.of(tokens.get(i + 1));
      Generation generation = new Generation(number.getAsLong());
      switch (tokens.get(i)) {
        case "u" -> unaccounted.add(node);
        case "e" -> echoes.add(new Echo(node, generation, sequence.getAsLong()));
        case "s" -> stopped.put(node, generation);
        default -> {
          return Optional.empty();
        }
      }
    }
    return List.of(Stage.values()).stream()
        .filter(stage -> wireName(stage).equals(tokens.getFirst()))
        .findFirst()
        .map(stage -> new MemberReport(list, stage, unaccounted, echoes, stopped));
  }
}
