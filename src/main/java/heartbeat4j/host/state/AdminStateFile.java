package heartbeat4j.host.state;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.SettingHistory;
import heartbeat4j.core.step.AdminState;
import heartbeat4j.host.DurableFile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps maintenance, standby and disabled groups across reboots.
 *
 * <pre>
 * saved UNIX-SECONDS     the reference for the time left in each row
 * unprobed CHECKSUM      any number
 * history ROW            see {@link SettingHistory#row}
 * known CHECKSUM         any number
 * ROW                    any number; see {@link AdminSetting#row}
 * follows WORD           after a row; see {@link AdminSetting#resourcesWord}
 * </pre>
 *
 * Release 4.1.0 reports history, known and follows lines as damaged. The file admin_state therefore
 * omits them, and admin_details has all lines. The latter is used only while both agree, because an
 * earlier release updates admin_state alone.
 */
public final class AdminStateFile {
    private record Saved(AdminState state, long at) {}

    private static final String FOLLOWS = "follows ";

    private final Path file;
    private final Path details;
    private final Executor writer;
    private final Consumer<String> errors;
    private volatile Saved saved;

    /**
     * Reads the file. Damaged lines are reported and skipped; peers have a copy.
     *
     * @param writer runs the writes, so that a slow disk delays no heartbeat
     */
    public AdminStateFile(Path stateDirectory, Executor writer, Consumer<String> errors) {
        this.file = stateDirectory.resolve("admin_state");
        this.details = stateDirectory.resolve("admin_details");
        this.writer = writer;
        this.errors = errors;
        List<String> basic = lines(file);
        List<String> detailed = lines(details);
        this.saved = parse(withoutDetails(detailed).equals(basic) ? detailed : basic);
    }

    private static List<String> withoutDetails(List<String> lines) {
        return lines.stream()
                .filter(it -> Stream.of("history ", "known ", FOLLOWS).noneMatch(it::startsWith))
                .toList();
    }

    private List<String> lines(Path source) {
        try {
            return new String(Files.readAllBytes(source), StandardCharsets.UTF_8).lines().toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException e) {
            errors.accept("cannot read %s: %s; check ha status".formatted(source, e.getMessage()));
            return List.of();
        }
    }

    private Saved parse(List<String> lines) {
        List<AdminSetting> settings = new ArrayList<>();
        List<String> unprobed = new ArrayList<>();
        List<String> known = new ArrayList<>();
        SettingHistory history = SettingHistory.NONE;
        long at = Long.MAX_VALUE;
        boolean damaged = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            String value = line.substring(line.indexOf(' ') + 1);
            Optional<AdminSetting> setting = AdminSetting.parse(line);
            if (setting.isPresent()) {
                Optional<List<String>> follows =
                        i + 1 < lines.size() ? follows(lines.get(i + 1)) : Optional.empty();
                settings.add(setting.get().withResources(follows.orElse(List.of())));
            } else if (line.startsWith("history ") && SettingHistory.parse(value).isPresent()) {
                history = SettingHistory.parse(value).orElseThrow();
            } else if (line.matches("known [A-Za-z0-9_-]{1,20}")) {
                known.add(value);
            } else if (line.matches("saved \\d{1,12}")) {
                at = Long.parseLong(value);
            } else if (line.matches("unprobed [A-Za-z0-9_-]{1,20}")) {
                unprobed.add(value);
            } else if (follows(line).isEmpty()) {
                damaged = true;
                errors.accept(
                        "%s:%d: damaged line ignored; check the settings in ha status"
                                .formatted(file, i + 1));
            }
        }
        // With the history, a setting whose line is lost would count as ended.
        return new Saved(
                new AdminState(settings, unprobed, damaged ? SettingHistory.NONE : history, known),
                at);
    }

    private static Optional<List<String>> follows(String line) {
        return line.startsWith(FOLLOWS)
                ? AdminSetting.parseResources(line.substring(FOLLOWS.length()))
                : Optional.empty();
    }

    /** The last stored state as of that time, even if it has not reached the disk yet. */
    public AdminState get(long unixSeconds) {
        Saved last = saved;
        return last.state().after(unixSeconds - last.at());
    }

    public void store(AdminState state, long unixSeconds) {
        saved = new Saved(state, unixSeconds);
        writer.execute(this::write);
    }

    private synchronized void write() {
        Saved last = saved;
        StringBuilder text = new StringBuilder("saved " + last.at() + "\n");
        last.state().unprobed().forEach(id -> text.append("unprobed ").append(id).append('\n'));
        if (!last.state().history().equals(SettingHistory.NONE)) {
            text.append("history ").append(last.state().history().row()).append('\n');
        }
        last.state().known().forEach(sum -> text.append("known ").append(sum).append('\n'));
        for (AdminSetting setting : last.state().settings()) {
            text.append(setting.row()).append('\n');
            if (!setting.resources().isEmpty()) {
                text.append(FOLLOWS).append(setting.resourcesWord()).append('\n');
            }
        }
        String basic = String.join("\n", withoutDetails(text.toString().lines().toList())) + "\n";
        try {
            DurableFile.replace(details, text.toString().getBytes(StandardCharsets.UTF_8));
            DurableFile.replace(file, basic.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            errors.accept(DurableFile.explain(file, e));
        }
    }
}
