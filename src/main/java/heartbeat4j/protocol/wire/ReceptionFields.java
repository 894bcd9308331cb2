package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.ReceptionReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;

/**
 * The heartbeat field that carries a {@link ReceptionReport}.
 *
 * <pre>
 * h4j_accepts  NODE GENERATION SEQUENCE ...   numbers in hexadecimal; empty if no peer is absent
 * </pre>
 */
final class ReceptionFields {
  private static final String NAME = "h4j_accepts";
  private static final int COLUMNS = 3;

  private ReceptionFields() {}

  static void write(ReceptionReport reception, List<Field> fields) {
    StringJoiner text = new StringJoiner(" ");
    for (OwnershipReport.Echo last : reception.absent()) {
      text.add(last.node().text())
          .add(Long.toHexString(last.generation().number()))
          .add(Long.toHexString(last.beat()));
    }
    fields.add(Field.text(NAME, text.toString()));
  }

  static Optional<ReceptionReport> read(FieldMap map) {
    return map.optionalText(NAME).map(text -> new ReceptionReport(parseRows(text, map)));
  }

  private static List<OwnershipReport.Echo> parseRows(String text, FieldMap map) {
    List<String> cells = text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    List<OwnershipReport.Echo> rows = new ArrayList<>();
    for (int i = 0; i + COLUMNS <= cells.size(); i += COLUMNS) {
      OptionalLong generation = Numbers.parse(cells.get(i + 1), 16);
      OptionalLong sequence = Numbers.parse(cells.get(i + 2), 16);
      if (NodeName.isValid(cells.get(i)) && generation.isPresent() && sequence.isPresent()) {
        rows.add(
            new OwnershipReport.Echo(
                NodeName.of(cells.get(i)),
                new Generation(generation.getAsLong()),
                sequence.getAsLong()));
      }
    }
    if (rows.size() * COLUMNS != cells.size()) {
      map.recordError(NAME + " is not a list of node, generation and sequence number");
    }
    return rows;
  }
}
