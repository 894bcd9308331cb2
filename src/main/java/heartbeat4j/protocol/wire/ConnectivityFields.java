package heartbeat4j.protocol.wire;

import static heartbeat4j.protocol.wire.OwnershipFields.append;
import static heartbeat4j.protocol.wire.OwnershipFields.isHex;
import static heartbeat4j.protocol.wire.OwnershipFields.parseHex;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.Connectivity.Holder;
import heartbeat4j.protocol.model.message.Connectivity.Report;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The heartbeat fields of {@link Connectivity}. Lists are separated by spaces and omitted when
 * empty; numbers are hexadecimal.
 *
 * <pre>
 * h4j_renew    0 or 1; its presence shows that the sender supports these fields
 * h4j_rejoined 1, or omitted
 * h4j_yielding 1, or omitted
 * h4j_dead     NODE ...
 * h4j_holders  NODE CHECKSUM ...
 * h4j_relay    NODE GENERATION BEAT CHECKSUM COUNT, then COUNT times GROUP STANCE, ...
 * </pre>
 */
final class ConnectivityFields {
  private static final String RENEW = "h4j_renew";
  private static final String REJOINED = "h4j_rejoined";
  private static final String YIELDING = "h4j_yielding";
  private static final String DEAD = "h4j_dead";
  private static final String HOLDERS = "h4j_holders";
  private static final String RELAY = "h4j_relay";
  private static final int REPORT_HEADER = 5;

  private ConnectivityFields() {}

  static void write(Connectivity connectivity, List<Field> fields) {
    fields.add(Field.text(RENEW, connectivity.renewing() ? "1" : "0"));
    if (connectivity.rejoined()) {
      fields.add(Field.text(REJOINED, "1"));
    }
    if (connectivity.yielding()) {
      fields.add(Field.text(YIELDING, "1"));
    }
    StringBuilder dead = new StringBuilder();
    connectivity.declaredDead().forEach(node -> append(dead, node.text()));
    addIfNotEmpty(fields, DEAD, dead);
    StringBuilder holders = new StringBuilder();
    for (Holder holder : connectivity.holders()) {
      append(holders, holder.node().text());
      append(holders, holder.haresources());
    }
    addIfNotEmpty(fields, HOLDERS, holders);
    StringBuilder reports = new StringBuilder();
    connectivity.relayed().forEach(report -> write(report, reports));
    addIfNotEmpty(fields, RELAY, reports);
  }

  private static void write(Report report, StringBuilder text) {
    append(text, report.node().text());
    append(text, Long.toHexString(report.generation().number()));
    append(text, Long.toHexString(report.beat()));
    append(text, report.haresources());
    append(text, Integer.toHexString(report.claims().size()));
    for (OwnershipReport.Entry claim : report.claims()) {
      append(text, claim.group().text());
      append(text, OwnershipFields.wireName(claim.stance()));
    }
  }

  private static void addIfNotEmpty(List<Field> fields, String name, StringBuilder value) {
    if (!value.isEmpty()) {
      fields.add(Field.text(name, value.toString()));
    }
  }

  /** Empty when the sender is an earlier release, or a field is malformed. */
  static Optional<Connectivity> read(FieldMap map) {
    if (!map.has(RENEW)) {
      return Optional.empty();
    }
    List<String> dead = readTokens(map, DEAD);
    Optional<List<Holder>> holders = parseHolders(readTokens(map, HOLDERS));
    Optional<List<Report>> reports = parseReports(readTokens(map, RELAY));
    if (!dead.stream().allMatch(NodeName::isValid) || holders.isEmpty() || reports.isEmpty()) {
      map.recordError("%s, %s or %s is malformed".formatted(DEAD, HOLDERS, RELAY));
      return Optional.empty();
    }
    return Optional.of(
        new Connectivity(
            map.optionalFlag(RENEW).orElse(false),
            map.optionalFlag(REJOINED).orElse(false),
            map.optionalFlag(YIELDING).orElse(false),
            dead.stream().map(NodeName::of).toList(),
            holders.get(),
            reports.get()));
  }

  private static List<String> readTokens(FieldMap map, String name) {
    return map.has(name)
        ? Arrays.stream(map.requiredText(name).split(" ")).filter(it -> !it.isEmpty()).toList()
        : List.of();
  }

  private static Optional<List<Holder>> parseHolders(List<String> tokens) {
    List<Holder> holders = new ArrayList<>();
    for (int i = 0; i < tokens.size(); i += 2) {
      if (i + 1 == tokens.size() || !NodeName.isValid(tokens.get(i))) {
        return Optional.empty();
      }
      holders.add(new Holder(NodeName.of(tokens.get(i)), tokens.get(i + 1)));
    }
    return Optional.of(holders);
  }

  private static Optional<List<Report>> parseReports(List<String> tokens) {
    List<Report> reports = new ArrayList<>();
    int next = 0;
    while (next < tokens.size()) {
      Optional<Report> report = parseReport(tokens.subList(next, tokens.size()));
      if (report.isEmpty()) {
        return Optional.empty();
      }
      reports.add(report.get());
      next += REPORT_HEADER + 2 * report.get().claims().size();
    }
    return Optional.of(reports);
  }

  /** Reads the report at the start of the tokens. */
  private static Optional<Report> parseReport(List<String> tokens) {
    boolean valid =
        tokens.size() >= REPORT_HEADER
            && NodeName.isValid(tokens.get(0))
            && isHex(tokens.get(1))
            && isHex(tokens.get(2))
            && isHex(tokens.get(4))
            && parseHex(tokens.get(4))
                <= Math.min(OwnershipReport.ENTRIES_MAX, (tokens.size() - REPORT_HEADER) / 2);
    if (!valid) {
      return Optional.empty();
    }
    List<OwnershipReport.Entry> claims = new ArrayList<>();
    for (int i = REPORT_HEADER; claims.size() < parseHex(tokens.get(4)); i += 2) {
      Optional<OwnershipReport.Stance> stance = OwnershipFields.parseStance(tokens.get(i + 1));
      if (stance.isEmpty()) {
        return Optional.empty();
      }
      claims.add(
          new OwnershipReport.Entry(
              new GroupName(tokens.get(i)), stance.get(), Optional.empty(), Optional.empty()));
    }
    return Optional.of(
        new Report(
            NodeName.of(tokens.get(0)),
            new Generation(parseHex(tokens.get(1))),
            parseHex(tokens.get(2)),
            tokens.get(3),
            claims));
  }
}
