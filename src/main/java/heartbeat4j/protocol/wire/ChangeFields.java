package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ChangeReport;
import heartbeat4j.protocol.model.message.ChangeSummary;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The heartbeat fields that carry a {@link ChangeReport}. A field that cannot be read is ignored.
 *
 * <pre>
 * h4j_applied   ID             the last change that ha apply has made there
 * h4j_summary   SUMMARY        see ChangeSummary.toText; left out if all members have that change
 * h4j_outdated  NODE SUM ...   a node with a missed change, and the groups that may still run
 * </pre>
 */
final class ChangeFields {
  private static final Function<String, Optional<ChangeSummary>> SUMMARY_PARSER =
      ChangeSummary::parse;
  private static final Function<String, Optional<ChangeReport.Outdated>> OUTDATED_PARSER =
      ChangeFields::parseOutdated;

  private ChangeFields() {}

  static void write(ChangeReport report, List<Field> fields) {
    fields.add(Field.text("h4j_applied", report.id()));
    report.summary().ifPresent(it -> fields.add(Field.text("h4j_summary", it.toText())));
    report
        .outdated()
        .map(it -> (it.newer() + " " + String.join(" ", it.runnable())).strip())
        .ifPresent(text -> fields.add(Field.text("h4j_outdated", text)));
  }

  static Optional<ChangeReport> read(FieldMap map) {
    Optional<ChangeSummary> summary =
        map.optionalText("h4j_summary").flatMap(it -> map.parseCached(SUMMARY_PARSER, it));
    Optional<ChangeReport.Outdated> outdated =
        map.optionalText("h4j_outdated").flatMap(it -> map.parseCached(OUTDATED_PARSER, it));
    return map.optionalText("h4j_applied").map(id -> new ChangeReport(id, summary, outdated));
  }

  private static Optional<ChangeReport.Outdated> parseOutdated(String text) {
    List<String> words = List.of(text.split(" ", -1));
    return NodeName.isValid(words.getFirst()) && words.size() <= 1 + ChangeSummary.ENTRIES_MAX
        ? Optional.of(
            new ChangeReport.Outdated(
                NodeName.of(words.getFirst()), new TreeSet<>(words.subList(1, words.size()))))
        : Optional.empty();
  }
}
