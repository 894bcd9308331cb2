package heartbeat4j.linux.state;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.SettingHistory;
import heartbeat4j.protocol.model.step.AdminState;
import java.io.IOException;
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
 * history ROW            see {@link SettingHistory#formatRow}
 * known CHECKSUM         any number
 * ROW                    any number; see {@link AdminSetting#formatRow}
 * follows WORD           after a row; see {@link AdminSetting#formatResources}
 * </pre>
 *
 * Release 4.1.0 reports history, known and follows lines as damaged. The file admin_state therefore
 * omits them, and admin_details has all lines. The latter is used only while both agree, because an
 * earlier release updates admin_state alone.
 */
public final class AdminStateFile {
  private record Saved(AdminState state, long at) {}

  private static final String FOLLOWS = "follows ";

  private final LineFile file;
  private final LineFile details;
  private final StateWriter writer;
  private volatile Saved saved;

  /**
   * Reads the file. Damaged lines are reported and skipped; peers have a copy.
   *
   * @param writer runs the writes, so that a slow disk delays no heartbeat
   */
  public AdminStateFile(Path stateDirectory, Executor writer, Consumer<String> errors) {
    this.file = new LineFile(stateDirectory.resolve("admin_state"), errors);
    this.details = new LineFile(stateDirectory.resolve("admin_details"), errors);
    this.writer = new StateWriter(writer, this::write, file::reportFailedWrite);
    List<String> basic = file.read("check ha status");
    List<String> detailed = details.read("check ha status");
    this.saved = parse(withoutDetailLines(detailed).equals(basic) ? detailed : basic);
  }

  private static List<String> withoutDetailLines(List<String> lines) {
    return lines.stream()
        .filter(it -> Stream.of("history ", "known ", FOLLOWS).noneMatch(it::startsWith))
        .toList();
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
            i + 1 < lines.size() ? parseFollowsLine(lines.get(i + 1)) : Optional.empty();
        settings.add(setting.get().withResources(follows.orElse(List.of())));
      } else if (line.startsWith("history ") && SettingHistory.parse(value).isPresent()) {
        history = SettingHistory.parse(value).orElseThrow();
      } else if (line.matches("known [A-Za-z0-9_-]{1,20}")) {
        known.add(value);
      } else if (line.matches("saved \\d{1,12}")) {
        at = Long.parseLong(value);
      } else if (line.matches("unprobed [A-Za-z0-9_-]{1,20}")) {
        unprobed.add(value);
      } else if (parseFollowsLine(line).isEmpty()) {
        damaged = true;
        file.reportDamaged(i, "check the settings in ha status");
      }
    }
    // The history is dropped after damage, because with it a setting whose line was lost would
    // count as ended.
    return new Saved(
        new AdminState(settings, unprobed, damaged ? SettingHistory.NONE : history, known), at);
  }

  private static Optional<List<String>> parseFollowsLine(String line) {
    return line.startsWith(FOLLOWS)
        ? AdminSetting.parseResources(line.substring(FOLLOWS.length()))
        : Optional.empty();
  }

  /** The last stored state as of that time, even if it has not reached the disk yet. */
  public AdminState stateAt(long unixSeconds) {
    Saved last = saved;
    return last.state().afterElapsedSeconds(unixSeconds - last.at());
  }

  public void storeAsync(AdminState state, long unixSeconds) {
    saved = new Saved(state, unixSeconds);
    writer.writeAsync();
  }

  /** Repeats a failed write now and then. */
  public void retryFailedWrite(Moment now) {
    writer.retryIfFailed(now);
  }

  private void write() throws IOException {
    Saved last = saved;
    StringBuilder text = new StringBuilder("saved " + last.at() + "\n");
    last.state().unprobed().forEach(id -> text.append("unprobed ").append(id).append('\n'));
    if (!last.state().history().equals(SettingHistory.NONE)) {
      text.append("history ").append(last.state().history().formatRow()).append('\n');
    }
    last.state().known().forEach(sum -> text.append("known ").append(sum).append('\n'));
    for (AdminSetting setting : last.state().settings()) {
      text.append(setting.formatRow()).append('\n');
      if (!setting.resources().isEmpty()) {
        text.append(FOLLOWS).append(setting.formatResources()).append('\n');
      }
    }
    String basic = String.join("\n", withoutDetailLines(text.toString().lines().toList())) + "\n";
    details.replace(text.toString());
    file.replace(basic);
  }
}
