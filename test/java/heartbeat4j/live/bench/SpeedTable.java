package heartbeat4j.live.bench;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The results of {@link SpeedBench}, as Markdown and as JSON. */
final class SpeedTable {
  /** The address did not come back. */
  static final Duration NEVER = Duration.ofDays(1);

  private final Map<Trial, Map<Product, List<Duration>>> trials = new LinkedHashMap<>();

  void add(Trial trial, Map<Product, List<Duration>> gaps) {
    trials.put(trial, gaps);
  }

  Map<Trial, Map<Product, List<Duration>>> trials() {
    return trials;
  }

  static Duration median(List<Duration> all) {
    return all.stream().sorted().toList().get(all.size() / 2);
  }

  /** The results as a Markdown table. */
  String text() {
    StringBuilder text = new StringBuilder("| ms without the address: least, median, most |");
    for (Product product : Product.values()) {
      text.append(' ').append(product).append(" |");
    }
    text.append(" to keepalived | Heartbeat to us |\n| --- |")
        .repeat(" ---: |", Product.values().length + 2)
        .append('\n');
    trials.forEach((trial, gaps) -> text.append(row(trial, gaps)));
    return text.toString();
  }

  private static String row(Trial trial, Map<Product, List<Duration>> gaps) {
    StringBuilder row = new StringBuilder("| " + trial + " |");
    for (Product product : Product.values()) {
      row.append(' ')
          .append(Optional.ofNullable(gaps.get(product)).map(SpeedTable::cell).orElse("-"))
          .append(" |");
    }
    row.append(ratio(gaps, Product.HEARTBEAT4J, Product.KEEPALIVED));
    row.append(ratio(gaps, Product.HEARTBEAT, Product.HEARTBEAT4J));
    return row.append('\n').toString();
  }

  private static String cell(List<Duration> all) {
    List<Duration> sorted = all.stream().sorted().toList();
    return List.of(sorted.getFirst(), median(all), sorted.getLast()).stream()
        .map(gap -> gap.equals(NEVER) ? "never" : "" + gap.toMillis())
        .collect(Collectors.joining(", "));
  }

  /** The table cell with the ratio of the medians. */
  private static String ratio(Map<Product, List<Duration>> gaps, Product over, Product under) {
    if (!gaps.containsKey(over) || !gaps.containsKey(under)) {
      return " - |";
    }
    Duration above = median(gaps.get(over));
    Duration below = median(gaps.get(under));
    return above.equals(NEVER) || below.equals(NEVER)
        ? " - |"
        : String.format(Locale.ROOT, " %.2f |", above.toNanos() / (double) below.toNanos());
  }

  /** Each single value, in milliseconds; null where the address did not come back. */
  String json() {
    JsonArray all = new JsonArray();
    trials.forEach((trial, gaps) -> {
      JsonObject one = new JsonObject();
      one.addProperty("trial", trial.toString());
      one.addProperty("beat_ms", trial.beat().toMillis());
      one.addProperty("addresses", trial.addresses());
      gaps.forEach((product, values) -> one.add(product.toString(), array(values)));
      all.add(one);
    });
    return new GsonBuilder().serializeNulls().setPrettyPrinting().create().toJson(all) + "\n";
  }

  private static JsonArray array(List<Duration> values) {
    JsonArray array = new JsonArray();
    values.forEach(value -> array.add(value.equals(NEVER) ? null : value.toNanos() / 1e6));
    return array;
  }
}
