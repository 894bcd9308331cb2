package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The heartbeat fields that carry a {@link HealthReport}; healthy values are omitted.
 *
 * <pre>
 * h4j_health  1..4                      the node's health, 4 is worst
 * h4j_unfit   local, foreign or all     resource sets with a recent start failure
 * h4j_stops   milliseconds, hexadecimal isolation time by which all groups have stopped
 * h4j_points  OTHERS GROUP POINTS ...   the penalty for each group: a number, or "unfit"
 * h4j_barred  0 or 1 for each penalty   1 if a required check fails; 4.1.0 reads only "unfit"
 * h4j_undecided  1                      the penalties may still increase
 * </pre>
 */
final class HealthFields {
  /** About four months; a larger value is malformed. */
  private static final long MILLIS_MAX = 10_000_000_000L;

  private static final String UNHEALTHY_TOKEN = "unfit";

  private HealthFields() {}

  static void write(HealthReport report, List<Field> fields) {
    if (report.health() > 0) {
      fields.add(Field.text("h4j_health", "" + report.health()));
    }
    if (report.failedStarts() != Holdings.NONE) {
      fields.add(Field.text("h4j_unfit", report.failedStarts().word()));
    }
    report
        .tiebreakWait()
        .ifPresent(it -> fields.add(Field.text("h4j_stops", Long.toHexString(it.toMillis()))));
    if (report.undecided()) {
      fields.add(Field.text("h4j_undecided", "1"));
    }
    if (!report.penalty().equals(HealthPenalty.NONE)) {
      fields.add(Field.text("h4j_points", formatPenalty(report.penalty())));
      String barred = formatBarred(report.penalty());
      if (barred.contains("1")) {
        fields.add(Field.text("h4j_barred", barred));
      }
    }
  }

  private static String formatBarred(HealthPenalty penalty) {
    return Stream.concat(Stream.of(penalty.others()), penalty.named().values().stream())
        .map(points -> points == HealthPenalty.BARRED ? "1" : "0")
        .collect(Collectors.joining());
  }

  private static String formatPenalty(HealthPenalty points) {
    StringBuilder text = new StringBuilder(formatPoints(points.others()));
    points
        .named()
        .forEach((group, penalty) ->
            text.append(' ').append(group).append(' ').append(formatPoints(penalty)));
    return text.toString();
  }

  private static String formatPoints(int points) {
    return points >= HealthPenalty.UNHEALTHY ? UNHEALTHY_TOKEN : "" + points;
  }

  static HealthReport read(FieldMap map) {
    long health = map.has("h4j_health") ? map.requiredDecimal("h4j_health") : 0;
    Holdings failedStarts =
        map.has("h4j_unfit") ? map.requiredHoldings("h4j_unfit") : Holdings.NONE;
    boolean hasTiebreakWait = map.has("h4j_stops");
    long millis = hasTiebreakWait ? map.requiredHex("h4j_stops") : 1;
    boolean inRange = 0 <= health && health <= HealthReport.HEALTH_MAX;
    if (!inRange || millis < 1 || millis > MILLIS_MAX) {
      map.recordError("h4j_health or h4j_stops is out of range");
      return HealthReport.HEALTHY;
    }
    Optional<Duration> tiebreakWait =
        hasTiebreakWait ? Optional.of(Duration.ofMillis(millis)) : Optional.empty();
    return new HealthReport(
        (int) health,
        failedStarts,
        tiebreakWait,
        readPenalty(map),
        map.optionalFlag("h4j_undecided").orElse(false));
  }

  private static HealthPenalty readPenalty(FieldMap map) {
    if (!map.has("h4j_points")) {
      return HealthPenalty.NONE;
    }
    String[] tokens = map.requiredText("h4j_points").split(" ", -1);
    int count = (tokens.length + 1) / 2;
    String barred = map.has("h4j_barred") ? map.requiredText("h4j_barred") : "0".repeat(count);
    if (barred.length() != count || !barred.matches("[01]*")) {
      map.recordError("h4j_barred is malformed");
      return HealthPenalty.NONE;
    }
    OptionalInt others = parsePoints(tokens[0], barred.charAt(0) == '1');
    TreeMap<GroupName, Integer> named = new TreeMap<>();
    for (int i = 1; i + 1 < tokens.length; i += 2) {
      OptionalInt penalty = parsePoints(tokens[i + 1], barred.charAt((i + 1) / 2) == '1');
      if (!tokens[i].isEmpty() && penalty.isPresent()) {
        named.put(new GroupName(tokens[i]), penalty.getAsInt());
      }
    }
    boolean complete =
        1 + 2 * named.size() == tokens.length && named.size() <= HealthPenalty.NAMED_MAX;
    if (others.isEmpty() || !complete) {
      map.recordError("h4j_points is malformed");
      return HealthPenalty.NONE;
    }
    return new HealthPenalty(others.getAsInt(), named);
  }

  private static OptionalInt parsePoints(String token, boolean barred) {
    if (token.equals(UNHEALTHY_TOKEN)) {
      return OptionalInt.of(barred ? HealthPenalty.BARRED : HealthPenalty.UNHEALTHY);
    }
    boolean valid =
        token.matches("[0-9]{1,7}") && Integer.parseInt(token) < HealthPenalty.UNHEALTHY;
    return valid && !barred ? OptionalInt.of(Integer.parseInt(token)) : OptionalInt.empty();
  }
}
