package heartbeat4j.wire;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.SettingHistory;
import heartbeat4j.core.message.AdminReport;
import heartbeat4j.core.status.Status.GroupState;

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
 * h4j_settings  ROW ...          see {@link AdminSetting#row}
 * h4j_follows   WORD ...         for each row, {@link AdminSetting#resourcesWord}
 * h4j_history   ROW              see {@link SettingHistory#row}
 * h4j_unprobed  SUM ...          {@link AdminReport#unprobedOwned}
 * h4j_probing   SUM ...          {@link AdminReport#unprobedOthers}
 * h4j_states    SUM STATE ...
 * </pre>
 */
final class AdminFields {
    private static final int ROW_WORDS = 8;
    private static final Pattern SUM = Pattern.compile("[A-Za-z0-9_-]{1,20}");
    private static final Function<String, Optional<AdminSetting>> SETTING_PARSER =
            AdminSetting::parse;
    private static final Function<String, Optional<List<String>>> RESOURCES_PARSER =
            AdminSetting::parseResources;

    private AdminFields() {}

    static void write(AdminReport report, List<Field> fields) {
        List<String> states = new ArrayList<>();
        report.transitions().forEach((group, state) -> states.add(group + " " + state.name()));
        fields.add(Field.text("h4j_admin", report.digest()));
        write("h4j_details", report.detailsDigest().stream().toList(), fields);
        List<AdminSetting> settings = report.settings();
        write("h4j_settings", settings.stream().map(AdminSetting::row).toList(), fields);
        write("h4j_follows", settings.stream().map(AdminSetting::resourcesWord).toList(), fields);
        if (!report.history().equals(SettingHistory.NONE)) {
            fields.add(Field.text("h4j_history", report.history().row()));
        }
        write("h4j_unprobed", report.unprobedOwned(), fields);
        write("h4j_probing", report.unprobedOthers(), fields);
        write("h4j_states", states, fields);
    }

    private static void write(String name, List<String> items, List<Field> fields) {
        if (!items.isEmpty()) {
            fields.add(Field.text(name, String.join(" ", items)));
        }
    }

    static Optional<AdminReport> read(FieldMap map) {
        return map.text("h4j_admin")
                .map(
                        digest ->
                                new AdminReport(
                                        digest,
                                        map.text("h4j_details"),
                                        settings(map),
                                        history(map),
                                        sums(map, "h4j_unprobed"),
                                        sums(map, "h4j_probing"),
                                        states(map)));
    }

    private static List<AdminSetting> settings(FieldMap map) {
        List<String> words = words(map, "h4j_settings", ROW_WORDS);
        List<String> follows = words(map, "h4j_follows", 1);
        if (!follows.isEmpty() && follows.size() * ROW_WORDS != words.size()) {
            map.fail("h4j_follows does not match h4j_settings");
            return List.of();
        }
        List<AdminSetting> settings = new ArrayList<>();
        for (int i = 0; i < words.size(); i += ROW_WORDS) {
            Optional<List<String>> resources =
                    map.parse(
                            RESOURCES_PARSER, follows.isEmpty() ? "-" : follows.get(i / ROW_WORDS));
            if (resources.isEmpty()) {
                map.fail("h4j_follows is not a list of checksums");
            }
            // Skip kinds that a later release may add; its heartbeat must still be accepted.
            map.parse(SETTING_PARSER, String.join(" ", words.subList(i, i + ROW_WORDS)))
                    .flatMap(it -> resources.map(it::withResources))
                    .ifPresent(settings::add);
        }
        return settings;
    }

    private static SettingHistory history(FieldMap map) {
        Optional<String> row = map.text("h4j_history");
        Optional<SettingHistory> history = row.flatMap(SettingHistory::parse);
        if (row.isPresent() && history.isEmpty()) {
            map.fail("h4j_history is not a list of versions");
        }
        return history.orElse(SettingHistory.NONE);
    }

    private static List<String> sums(FieldMap map, String name) {
        List<String> sums = words(map, name, 1);
        if (!sums.isEmpty() && !sums.stream().allMatch(SUM.asMatchPredicate())) {
            map.fail(name + " is not a list of checksums");
        }
        return sums;
    }

    private static SortedMap<String, GroupState> states(FieldMap map) {
        List<String> words = words(map, "h4j_states", 2);
        SortedMap<String, GroupState> states = new TreeMap<>();
        for (int i = 0; i < words.size(); i += 2) {
            String group = words.get(i);
            String name = words.get(i + 1);
            Arrays.stream(GroupState.values())
                    .filter(it -> it.name().equals(name))
                    .forEach(it -> states.put(group, it));
        }
        return states;
    }

    private static List<String> words(FieldMap map, String name, int perRow) {
        List<String> words = map.text(name).map(it -> List.of(it.split(" ", -1))).orElse(List.of());
        if (words.size() % perRow != 0 || words.size() > perRow * AdminReport.ENTRIES_MAX) {
            map.fail(name + " has an incomplete row, or too many");
            return List.of();
        }
        return words;
    }
}
