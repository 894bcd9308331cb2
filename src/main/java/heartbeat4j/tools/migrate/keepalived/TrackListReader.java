package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.tools.migrate.keepalived.TrackedItem.Kind;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the lists track_script, track_process, track_file and track_interface. */
final class TrackListReader {
  private static final int WEIGHT_MAX = 254;

  private final KeepalivedConfig host;
  private final VrrpInstance instance;
  private final StatementValues values;
  private final Remarks remarks;

  TrackListReader(
      KeepalivedConfig host, VrrpInstance instance, StatementValues values, Remarks remarks) {
    this.host = host;
    this.instance = instance;
    this.values = values;
    this.remarks = remarks;
  }

  void read(Kind kind, Statement list) {
    for (Statement line : list.children()) {
      findItem(kind, line)
          .flatMap(item -> readReference(item, line))
          .ifPresent(track -> instance.tracks.put(track.title(), track));
    }
  }

  /** keepalived knows only the definitions that precede the line. */
  private Optional<TrackedItem> findItem(Kind kind, Statement line) {
    String name = line.keyword();
    if (kind == Kind.INTERFACE) {
      return Optional.of(TrackedItem.ofInterface(line.place(), name));
    }
    Map<String, TrackedItem> defined = host.definitionsOf(kind);
    if (!defined.containsKey(name)) {
      remarks.reportTolerated(
          line,
          "%s %s: ignored, as in keepalived, because no valid block of that name is"
              + " defined before this line%s",
          kind.keyword(),
          ConfigText.printable(name),
          Remarks.didYouMean(name, defined.keySet()));
    }
    return Optional.ofNullable(defined.get(name));
  }

  private Optional<TrackReference> readReference(TrackedItem item, Statement line) {
    if (instance.tracks.containsKey(item.title())) {
      remarks.reportIgnored(line, "it is already in the list");
      return Optional.empty();
    }
    if (host.disabled.contains(item.title())) {
      remarks.reportTolerated(
          line, "%s: ignored, as in keepalived, which does not find its program", item.title());
      return Optional.empty();
    }
    List<String> options = line.values().stream().map(Word::text).toList();
    if (options.isEmpty()) {
      host.withDefaultWeight.add(item.title());
      return Optional.of(new TrackReference(line.place(), item, item.weight(), item.reverse()));
    }
    if (!options.getFirst().equals("weight") || options.size() == 1) {
      remarks.reportIgnored(line, "only \"weight NUMBER\" may follow the name");
      return Optional.empty();
    }
    String direction = options.size() > 2 ? options.get(2) : "";
    // An interface has no definition whose direction noreverse could override.
    boolean knownDirection =
        direction.matches(item.kind() == Kind.INTERFACE ? "|reverse" : "|reverse|noreverse");
    if (item.kind() == Kind.FILE && !knownDirection) {
      remarks.reportIgnored(line, "only reverse or noreverse may follow the weight");
      return Optional.empty();
    }
    if (options.size() > 3 || !knownDirection) {
      remarks.reportTolerated(
          line.place(),
          "%s: unknown words after the weight are ignored, as in keepalived",
          line.printable());
    }
    int max =
        item.kind() == Kind.FILE || item.kind() == Kind.PROCESS ? WEIGHT_MAX : Check.WEIGHT_MAX;
    int weight =
        values
            .parseNumber(
                line,
                options.get(1),
                -WEIGHT_MAX,
                WEIGHT_MAX,
                "weight " + item.weight() + " is used")
            .map(number -> limitWeight(line, number, max))
            .orElse(item.weight());
    boolean reverse =
        direction.equals("reverse") || (item.reverse() && !direction.equals("noreverse"));
    return Optional.of(new TrackReference(line.place(), item, weight, reverse));
  }

  private int limitWeight(Statement line, int weight, int max) {
    int limited = Math.clamp(weight, -max, max);
    if (limited != weight) {
      remarks.reportTolerated(
          line.place(), "%s: weight %d is used, as in keepalived", line.printable(), limited);
    }
    return limited;
  }
}
