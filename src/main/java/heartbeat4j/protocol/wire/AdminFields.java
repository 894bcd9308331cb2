package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.SettingHistory;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.model.status.Status.GroupState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The heartbeat fields that carry an {@link AdminReport}. All but the first are left out if empty.
 *
 * <pre>
 * h4j_admin     DIGEST
 * h4j_details   DIGEST           {@link AdminReport#detailsDigest}
 * h4j_settings  ROW ...          see {@link AdminSetting#formatRow}
 * h4j_follows   WORD ...         for each row, {@link AdminSetting#formatResources}
 * h4j_history   ROW              see {@link SettingHistory#formatRow}
 * h4j_unprobed  SUM ...          {@link AdminReport#unprobedOwned}
 * h4j_probing   SUM ...          {@link AdminReport#unprobedOthers}
 * h4j_probed    NODE ...         {@link AdminReport#probedPeers}
 * h4j_states    SUM STATE ...
 * </pre>
 */
final class AdminFields {
  private static final int ROW_TOKENS = 8;
  private static final Pattern CHECKSUM = Pattern.compile("[A-Za-z0-9_-]{1,20}");
  private static final Function<String, Optional<AdminSetting>> SETTING_PARSER =
      AdminSetting::parse;
  private static final Function<String, Optional<List<String>>> RESOURCES_PARSER =
      AdminSetting::parseResources;

  private AdminFields() {}

  static void write(AdminReport report, List<Field> fields) {
    List<String> states = new ArrayList<>();
    report.transitions().forEach((group, state) -> states.add(group + " " + state.name()));
    fields.add(Field.text("h4j_admin", report.digest()));
    writeListIfNotEmpty("h4j_details", report.detailsDigest().stream().toList(), fields);
    List<AdminSetting> settings = report.settings();
    writeListIfNotEmpty(
        "h4j_settings", settings.stream().map(AdminSetting::formatRow).toList(), fields);
    writeListIfNotEmpty(
        "h4j_follows", settings.stream().map(AdminSetting::formatResources).toList(), fields);
    if (!report.history().equals(SettingHistory.NONE)) {
      fields.add(Field.text("h4j_history", report.history().formatRow()));
    }
    writeListIfNotEmpty("h4j_unprobed", report.unprobedOwned(), fields);
    writeListIfNotEmpty("h4j_probing", report.unprobedOthers(), fields);
    writeListIfNotEmpty(
        "h4j_probed", report.probedPeers().stream().map(NodeName::text).toList(), fields);
    writeListIfNotEmpty("h4j_states", states, fields);
  }

  private static void writeListIfNotEmpty(String name, List<String> items, List<Field> fields) {
    if (!items.isEmpty()) {
      fields.add(Field.text(name, String.join(" ", items)));
    }
  }

  static Optional<AdminReport> read(FieldMap map) {
    return map.optionalText("h4j_admin")
        .map(digest ->
            new AdminReport(
                digest,
                map.optionalText("h4j_details"),
                readSettings(map),
                readHistory(map),
                readChecksums(map, "h4j_unprobed"),
                readChecksums(map, "h4j_probing"),
                readProbedPeers(map),
                readGroupStates(map)));
  }

  private static List<AdminSetting> readSettings(FieldMap map) {
    List<String> tokens = readTokens(map, "h4j_settings", ROW_TOKENS);
    List<String> resourceTokens = readTokens(map, "h4j_follows", 1);
    if (!resourceTokens.isEmpty() && resourceTokens.size() * ROW_TOKENS != tokens.size()) {
      map.recordError("h4j_follows does not match h4j_settings");
      return List.of();
    }
    List<AdminSetting> settings = new ArrayList<>();
    for (int i = 0; i < tokens.size(); i += ROW_TOKENS) {
      Optional<List<String>> resources =
          map.parseCached(
              RESOURCES_PARSER,
              resourceTokens.isEmpty() ? "-" : resourceTokens.get(i / ROW_TOKENS));
      if (resources.isEmpty()) {
        map.recordError("h4j_follows is not a list of checksums");
      }
      // Skip kinds that a later release may add; its heartbeat must still be accepted.
      map.parseCached(SETTING_PARSER, String.join(" ", tokens.subList(i, i + ROW_TOKENS)))
          .flatMap(it -> resources.map(it::withResources))
          .ifPresent(settings::add);
    }
    return List.copyOf(settings);
  }

  private static SettingHistory readHistory(FieldMap map) {
    Optional<String> row = map.optionalText("h4j_history");
    Optional<SettingHistory> history = row.flatMap(SettingHistory::parse);
    if (row.isPresent() && history.isEmpty()) {
      map.recordError("h4j_history is not a list of versions");
    }
    return history.orElse(SettingHistory.NONE);
  }

  private static List<String> readChecksums(FieldMap map, String name) {
    List<String> checksums = readTokens(map, name, 1);
    if (!checksums.isEmpty() && !checksums.stream().allMatch(CHECKSUM.asMatchPredicate())) {
      map.recordError(name + " is not a list of checksums");
    }
    return checksums;
  }

  private static List<NodeName> readProbedPeers(FieldMap map) {
    List<String> names = readTokens(map, "h4j_probed", 1);
    if (!names.stream().allMatch(NodeName::isValid)) {
      map.recordError("h4j_probed is not a list of nodes");
      return List.of();
    }
    return names.stream().map(NodeName::of).toList();
  }

  private static SortedMap<String, GroupState> readGroupStates(FieldMap map) {
    List<String> tokens = readTokens(map, "h4j_states", 2);
    SortedMap<String, GroupState> states = new TreeMap<>();
    for (int i = 0; i < tokens.size(); i += 2) {
      String group = tokens.get(i);
      String name = tokens.get(i + 1);
      Arrays.stream(GroupState.values())
          .filter(it -> it.name().equals(name))
          .forEach(it -> states.put(group, it));
    }
    return states;
  }

  private static List<String> readTokens(FieldMap map, String name, int perRow) {
    List<String> tokens =
        map.optionalText(name).map(it -> List.of(it.split(" ", -1))).orElse(List.of());
    if (tokens.size() % perRow != 0 || tokens.size() > perRow * AdminReport.ENTRIES_MAX) {
      map.recordError(name + " has an incomplete row, or too many");
      return List.of();
    }
    return tokens;
  }
}
