package heartbeat4j.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;
import heartbeat4j.diagnostics.SourcePosition;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.StatementValues;
import heartbeat4j.migrate.syntax.Word;

import java.util.Optional;

/** Reads a vrrp_script, a vrrp_track_process or a track_file. */
final class TrackedItemReader {
    private static final int WEIGHT_MAX = 254;
    private static final String TARGET = "(?s)(script|process|file) .*";
    private static final double TIME_MAX = 1_000_000;

    private final StatementValues values;
    private final Problems problems;
    private final Remarks remarks;

    private Optional<String> target = Optional.empty();
    private Optional<String> user;
    private long intervalMillis = 1000;
    private String extraOptions = "";
    private int fall = 1;
    private int weight;
    private Optional<SourcePosition> weightPlace = Optional.empty();
    private boolean reverse;

    TrackedItemReader(
            GlobalDefs globals, StatementValues values, Problems problems, Remarks remarks) {
        this.values = values;
        this.problems = problems;
        this.remarks = remarks;
        this.user = globals.user;
    }

    Optional<TrackedItem> read(Statement block, String name, TrackedItem.Kind kind) {
        // keepalived's default weight is 1 for files and 0 otherwise.
        weight = kind == TrackedItem.Kind.FILE ? 1 : 0;
        String blockType =
                switch (kind) {
                    case SCRIPT -> "vrrp_script";
                    case PROCESS -> "vrrp_track_process";
                    case FILE -> "track_file";
                    case INTERFACE -> throw new IllegalStateException("interfaces have no block");
                };
        block.children().forEach(line -> readSetting(blockType, line));
        if (target.isEmpty()) {
            if (block.children().stream()
                    .noneMatch(line -> line.textWithoutBlock().matches(TARGET))) {
                remarks.reportOmitted(
                        block.place(),
                        "%s: no script, process or file is specified",
                        block.textWithoutBlock());
            }
            return Optional.empty();
        }
        String settings =
                kind == TrackedItem.Kind.SCRIPT
                        ? " interval="
                                + TimeFormat.withUnit(intervalMillis)
                                + " fall="
                                + fall
                                + extraOptions
                        : extraOptions;
        String userOption =
                kind == TrackedItem.Kind.SCRIPT ? user.map(u -> " user=" + u).orElse("") : "";
        return Optional.of(
                new TrackedItem(
                        block.place(),
                        Optional.of(block),
                        kind,
                        name,
                        target.get(),
                        settings + userOption,
                        weight,
                        weightPlace,
                        reverse));
    }

    private void readSetting(String blockType, Statement line) {
        switch (line.keyword()) {
            case "script" -> target = CommandConverter.convertAllValues(line, remarks);
            case "process", "file" -> target = values.requireFirst(line, "a name").map(Word::text);
            case "interval" ->
                    values.parseSecondsAsMillis(line, TIME_MAX)
                            .ifPresent(time -> intervalMillis = validateInterval(line, time));
            case "timeout" ->
                    values.parseSecondsAsMillis(line, TIME_MAX)
                            .filter(time -> time > 0)
                            .ifPresent(
                                    time ->
                                            extraOptions +=
                                                    " timeout=" + TimeFormat.withUnit(time));
            case "rise" ->
                    values.parseNumber(line, 1, 1000).ifPresent(n -> extraOptions += " rise=" + n);
            case "fall" -> values.parseNumber(line, 1, 1000).ifPresent(n -> fall = n);
            case "quorum" ->
                    values.parseNumber(line, 1, 10_000)
                            .ifPresent(n -> extraOptions += " quorum=" + n);
            case "user" -> {
                values.requireFirst(line, "a user name");
                user = values.parseUser(line, 0, remarks);
            }
            case "weight" -> readWeight(line);
            default -> remarks.reportUnhandled(blockType, line);
        }
    }

    private long validateInterval(Statement line, long millis) {
        if (millis < 100) {
            problems.at(line.place())
                    .error(
                            "expected an interval of 0.1 or more, found %s",
                            line.textWithoutBlock());
        }
        return millis;
    }

    private void readWeight(Statement line) {
        values.parseNumber(line, -WEIGHT_MAX, WEIGHT_MAX).ifPresent(n -> weight = n);
        weightPlace = Optional.of(line.place());
        line.value(1)
                .ifPresent(
                        word -> {
                            reverse = word.text().equals("reverse");
                            if (!reverse) {
                                remarks.note(
                                        word.place(),
                                        "%s after the weight has no effect",
                                        ConfigText.quoted(word.text()));
                            }
                        });
    }
}
