package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.tools.migrate.keepalived.CommandReader.Command;
import heartbeat4j.tools.migrate.keepalived.TrackedItem.Kind;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads a vrrp_script, a vrrp_track_process or a track_file. */
final class TrackedItemReader {
  /** keepalived's limits. */
  private static final int WEIGHT_MAX = 254;

  private static final int SECONDS_MAX = 4294;
  private static final int PROCESSES_MAX = 65_535;

  /** The limits of ha.cf. */
  private static final int IMPORTED_SECONDS_MAX = 3600;

  private static final int IMPORTED_PROCESSES_MAX = 10_000;

  private final Kind kind;
  private final CommandReader commands;
  private final StatementValues values;
  private final Remarks remarks;

  /** The options of the generated directive. */
  private final Map<String, String> options = new LinkedHashMap<>();

  /** The last valid script line, and its command. */
  private Optional<Statement> commandLine = Optional.empty();

  private Optional<Command> command = Optional.empty();
  private boolean disabled;
  private Optional<String> target = Optional.empty();
  private Optional<Statement> userLine = Optional.empty();
  private int weight;
  private Optional<SourcePosition> weightPlace = Optional.empty();
  private boolean reverse;
  private int initialValue;

  TrackedItemReader(Kind kind, CommandReader commands, StatementValues values, Remarks remarks) {
    this.kind = kind;
    this.commands = commands;
    this.values = values;
    this.remarks = remarks;
    this.weight = defaultWeight();
  }

  private int defaultWeight() {
    return kind == Kind.FILE ? 1 : 0;
  }

  /** Empty if keepalived ignores the block. */
  Optional<TrackedItem> read(Statement block, String name) {
    if (kind == Kind.SCRIPT) {
      options.put("interval", "1s");
      options.put("fall", "1");
    }
    block.children().forEach(this::readSetting);
    if (command.isEmpty() && target.isEmpty()) {
      remarks.reportIgnored(block, "it has no valid script, process or file");
      return Optional.empty();
    }
    if (kind == Kind.SCRIPT && !commands.hasAccount(block, userLine)) {
      block.markReported();
      return Optional.empty();
    }
    remarks.reportOverridden(block.children(), "");
    command.ifPresent(it -> convertCommand(commandLine.orElseThrow(), it));
    String settings = options.entrySet().stream().map(it -> " " + it).collect(Collectors.joining());
    return Optional.of(
        new TrackedItem(
            block.place(),
            Optional.of(block),
            kind,
            name,
            target,
            settings,
            weight,
            weightPlace,
            reverse,
            initialValue));
  }

  /** Whether keepalived keeps the name of the script that was read, but never runs it. */
  boolean isDisabled() {
    return disabled;
  }

  private void readSetting(Statement line) {
    switch (line.keyword()) {
      case "script" -> commands.readCheck(line).ifPresent(it -> setCommand(line, it));
      case "process", "file" -> readTarget(line);
      case "interval", "timeout" ->
          values.parseNumber(line, 0, SECONDS_MAX).ifPresent(n -> setSeconds(line, n));
      case "rise", "fall" -> readRiseOrFall(line);
      case "quorum" ->
          values
              .parseNumber(line, 1, PROCESSES_MAX)
              .ifPresent(n -> setOption(line, n, IMPORTED_PROCESSES_MAX, ""));
      case "user" -> {
        values.requireFirst(line, "a user name");
        userLine = Optional.of(line);
      }
      case "weight" -> readWeight(line);
      case "init_file" -> readInitialValue(line);
      default -> remarks.reportUnhandled(line);
    }
  }

  private void setCommand(Statement line, Command valid) {
    commandLine = Optional.of(line);
    command = Optional.of(valid);
  }

  private void convertCommand(Statement line, Command last) {
    Optional<String> effectiveUser =
        commands.userOf(
            userLine.orElse(line), userLine.map(CommandReader::accountOf).orElse(List.of()));
    effectiveUser.ifPresent(it -> options.put("user", it));
    disabled = !commands.isFoundAs(effectiveUser, line, last);
    target = disabled ? Optional.empty() : commands.formatForDirective(line, last);
  }

  private void readTarget(Statement line) {
    if (target.isPresent()) {
      remarks.reportIgnored(line, "only the first one counts");
      return;
    }
    target = values.firstOrIgnore(line);

    if (kind == Kind.PROCESS && line.valueCount() > 1) {
      remarks.reportOmitted(line, "%s: processes are matched by name only", line.printable());
    }
  }

  private void setSeconds(Statement line, int seconds) {
    if (seconds == 0) {
      remarks.reportTolerated(
          line.place(), "%s: 1 second is used, as in keepalived", line.printable());
    }
    setOption(line, Math.max(1, seconds), IMPORTED_SECONDS_MAX, "s");
  }

  private void readRiseOrFall(Statement line) {
    int count =
        values
            .requireFirst(line, "a number")
            .map(Word::text)
            .flatMap(it -> values.parseNumber(line, it, 1, Integer.MAX_VALUE, "1 is used"))
            .orElse(1);
    setOption(line, count, Check.STREAK_MAX, "");
  }

  private void setOption(Statement line, int value, int max, String unit) {
    if (value > max) {
      remarks.reportDifferent(
          line.place(), "%s: lowered to %d, the limit of ha.cf", line.printable(), max);
    }
    options.put(line.keyword(), Math.min(value, max) + unit);
  }

  private void readWeight(Statement line) {
    if (kind == Kind.SCRIPT) {
      values.requireFirst(line, "a number").ifPresent(it -> readScriptWeight(line, it));
    } else if (weight != defaultWeight()) {
      remarks.reportIgnored(line, "only the first one counts");
      return;
    } else if (values.firstOrIgnore(line).isPresent()) {
      Optional<Integer> number = values.parseNumber(line, -WEIGHT_MAX, WEIGHT_MAX);
      if (number.isEmpty() && kind == Kind.PROCESS) {
        return;
      }
      weight = number.orElse(weight);
    }
    weightPlace = Optional.of(line.place());
    Optional<String> option = line.value(1).map(Word::text);
    reverse |= option.equals(Optional.of("reverse"));
    if (option.isPresent() && !option.get().equals("reverse")) {
      remarks.note(
          line.place(), "%s after the weight has no effect", ConfigText.quoted(option.get()));
    }
  }

  /** keepalived logs a script's weight that is out of range, but uses it. */
  private void readScriptWeight(Statement line, Word number) {
    values.parseNumber(line, number.text(), 1 - WEIGHT_MAX, WEIGHT_MAX - 1, "used anyway");
    weight = Math.clamp(StatementValues.leadingNumber(number.text()), -9999, 9999);
  }

  private void readInitialValue(Statement line) {
    List<String> numbers =
        line.values().stream().map(Word::text).filter(it -> it.matches("-?\\d{1,9}")).toList();
    initialValue = numbers.isEmpty() ? 0 : Integer.parseInt(numbers.getLast());
    remarks.reportUnhandled(line);
  }
}
