package heartbeat4j.live.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** The values of one figure in all rounds. */
final class Measurements {
  private final List<Double> sorted = new ArrayList<>();

  void add(double value) {
    sorted.add(value);
    Collections.sort(sorted);
  }

  double median() {
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  /** The minimum, the median and the maximum. */
  String summary(int decimals) {
    String format = String.join(", ", Collections.nCopies(3, "%." + decimals + "f"));
    return String.format(Locale.ROOT, format, sorted.getFirst(), median(), sorted.getLast());
  }
}
