package heartbeat4j.linux.process;

import heartbeat4j.protocol.model.resource.Verb;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A file that identifies the process group of a running script. The script's shell writes it first,
 * so the script is recorded for its whole run, however the daemon terminates.
 */
public record RunRecord(Path file, String bootId, long group, long startTicks, String script) {
  static final String SUFFIX = ".run";

  /**
   * Shell code that writes three lines to {@code $r}: the boot ID, the shell's /proc stat line, and
   * the command. If the write fails, the script still runs, but cannot be found as an orphan.
   */
  static final String SHELL =
      "{ read -r b </proc/sys/kernel/random/boot_id; read -r s </proc/$$/stat;"
          + " printf '%s\\n' \"$b\" \"$s\" \"$*\" >\"$r\"; } 2>/dev/null; ";

  private static final int LINES = 3;
  private static final int SCRIPT_MAX = 200;

  /** Returns empty if the record is incomplete or unreadable. */
  static Optional<RunRecord> read(Path file) {
    try {
      String[] lines = Files.readString(file, StandardCharsets.ISO_8859_1).split("\n");
      if (lines.length < LINES) {
        return Optional.empty();
      }
      Optional<ProcessStat> stat = ProcessStat.parse(lines[1]);
      return stat.map(s -> new RunRecord(file, lines[0], s.process(), s.startTicks(), lines[2]));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the script and its arguments, truncated for the log. */
  String abbreviatedScript() {
    return script.substring(0, Math.min(script.length(), SCRIPT_MAX));
  }

  boolean isStartAction() {
    return script.endsWith(" " + Verb.START.word());
  }

  /** Returns the part of a script call that identifies the resource. */
  static String withoutVerb(String call) {
    return call.substring(0, call.lastIndexOf(' '));
  }

  /**
   * Returns whether the script itself, not merely a process that it started, is still running. Boot
   * ID and start time guard against pid reuse.
   */
  boolean isScriptRunning() {
    return bootId.equals(currentBootId())
        && ProcessStat.of(group)
            .filter(stat -> !stat.dead())
            .filter(stat -> stat.group() == group && stat.startTicks() == startTicks)
            .isPresent();
  }

  static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      // A stale record is harmless: the next daemon sees that its process is gone.
      return;
    }
  }

  private static String currentBootId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      // The shell could not read it either.
      return "";
    }
  }

  /**
   * The content of /proc/PID/stat.
   *
   * @param name the program name, truncated to {@link #NAME_MAX} characters by the kernel
   */
  public record ProcessStat(long process, String name, boolean dead, long group, long startTicks) {
    static final int NAME_MAX = 15;

    // Field positions after the program name.
    private static final int STATE = 0;
    private static final int GROUP = 2;
    private static final int START = 19;

    public static Optional<ProcessStat> of(long process) {
      try {
        Path file = Path.of("/proc", Long.toString(process), "stat");
        return parse(Files.readString(file, StandardCharsets.ISO_8859_1));
      } catch (IOException e) {
        return Optional.empty();
      }
    }

    static Optional<ProcessStat> parse(String line) {
      // The program name, in parentheses, may itself contain spaces and parentheses.
      int name = line.indexOf(" (");
      int rest = line.lastIndexOf(") ");
      if (name < 0 || rest < name) {
        return Optional.empty();
      }
      String[] fields = line.substring(rest + 2).strip().split(" ");
      if (fields.length <= START) {
        return Optional.empty();
      }
      OptionalLong process = parseNumber(line.substring(0, name));
      OptionalLong group = parseNumber(fields[GROUP]);
      OptionalLong start = parseNumber(fields[START]);
      if (process.isEmpty() || group.isEmpty() || start.isEmpty()) {
        return Optional.empty();
      }
      boolean dead = fields[STATE].equals("Z") || fields[STATE].equals("X");
      return Optional.of(
          new ProcessStat(
              process.getAsLong(),
              line.substring(name + 2, rest),
              dead,
              group.getAsLong(),
              start.getAsLong()));
    }

    private static OptionalLong parseNumber(String text) {
      return text.matches("\\d{1,18}")
          ? OptionalLong.of(Long.parseLong(text))
          : OptionalLong.empty();
    }
  }
}
