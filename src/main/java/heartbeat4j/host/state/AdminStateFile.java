package heartbeat4j.host.state;

import heartbeat4j.core.AdminSetting;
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

/**
 * Keeps maintenance, standby and disabled groups across reboots.
 *
 * <pre>
 * saved UNIX-SECONDS     the reference for the time left in each row
 * unprobed CHECKSUM      any number
 * ROW                    any number; see {@link AdminSetting#row}
 * </pre>
 */
public final class AdminStateFile {
    private record Saved(AdminState state, long at) {}

    private final Path file;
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
        this.writer = writer;
        this.errors = errors;
        this.saved = parse(lines());
    }

    private List<String> lines() {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException e) {
            errors.accept("cannot read %s: %s; check ha status".formatted(file, e.getMessage()));
            return List.of();
        }
    }

    private Saved parse(List<String> lines) {
        List<AdminSetting> settings = new ArrayList<>();
        List<String> unprobed = new ArrayList<>();
        long at = Long.MAX_VALUE;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            String value = line.substring(line.indexOf(' ') + 1);
            Optional<AdminSetting> setting = AdminSetting.parse(line);
            if (setting.isPresent()) {
                settings.add(setting.get());
            } else if (line.matches("saved \\d{1,12}")) {
                at = Long.parseLong(value);
            } else if (line.matches("unprobed [A-Za-z0-9_-]{1,20}")) {
                unprobed.add(value);
            } else {
                errors.accept(
                        "%s:%d: damaged line ignored; check the settings in ha status"
                                .formatted(file, i + 1));
            }
        }
        return new Saved(new AdminState(settings, unprobed), at);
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
        last.state().settings().forEach(it -> text.append(it.row()).append('\n'));
        try {
            DurableFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            errors.accept(DurableFile.explain(file, e));
        }
    }
}
