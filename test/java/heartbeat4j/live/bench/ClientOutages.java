package heartbeat4j.live.bench;

import heartbeat4j.live.bench.ReconnectingClients.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The figures of one trial of the {@link ClientsBench}. Times are milliseconds, and infinite if
 * they exceed the limit.
 *
 * @param address from the old owner's last answer until the new owner has the address
 * @param lastError from then until the last client's error; negative if all errors came earlier
 * @param missed the number of connections that got no error within the limit
 */
record ClientOutages(double address, Kind waiting, Kind busy, double lastError, int missed) {
  static final String HEADINGS =
      "Address | Waiting: median | last | hang | Busy: median | last | hang"
          + " | Address to last error | Missed";

  /** The outages of one kind of client, and the number without an answer at the limit. */
  record Kind(double median, double last, int hanging) {
    static Kind of(double[] sorted) {
      int hanging = 0;
      for (double outage : sorted) {
        hanging += Double.isInfinite(outage) ? 1 : 0;
      }
      return new Kind(sorted[sorted.length / 2], sorted[sorted.length - 1], hanging);
    }
  }

  static ClientOutages of(List<Report> reports, long addressMicros, Duration limit) {
    long begin = reports.stream().mapToLong(Report::lastAnswer).max().orElseThrow();
    List<Kind> kinds = new ArrayList<>();
    for (boolean busy : List.of(false, true)) {
      kinds.add(
          Kind.of(
              reports.stream()
                  .filter(it -> it.busy() == busy)
                  .mapToDouble(it -> millis(begin, it.nextAnswer(), limit))
                  .sorted()
                  .toArray()));
    }
    Kind errors =
        Kind.of(
            reports.stream()
                .mapToDouble(it -> millis(begin, it.error(), limit))
                .sorted()
                .toArray());
    double address = (addressMicros - begin) / 1e3;
    return new ClientOutages(
        address, kinds.getFirst(), kinds.getLast(), errors.last() - address, errors.hanging());
  }

  private static double millis(long beginMicros, long endMicros, Duration limit) {
    double millis = (endMicros - beginMicros) / 1e3;
    return endMicros == 0 || millis > limit.toMillis() ? Double.POSITIVE_INFINITY : millis;
  }

  /** The cells below the {@link #HEADINGS}: the median of each time, and the highest count. */
  static String cells(List<ClientOutages> rounds) {
    return List.of(
            median(rounds, ClientOutages::address),
            median(rounds, it -> it.waiting().median()),
            median(rounds, it -> it.waiting().last()),
            highest(rounds, it -> it.waiting().hanging()),
            median(rounds, it -> it.busy().median()),
            median(rounds, it -> it.busy().last()),
            highest(rounds, it -> it.busy().hanging()),
            median(rounds, ClientOutages::lastError),
            highest(rounds, ClientOutages::missed))
        .stream()
        .map(it -> Double.isInfinite(it) ? "-" : String.format(Locale.ROOT, "%.0f", it))
        .collect(Collectors.joining(" | "));
  }

  private static double median(List<ClientOutages> rounds, ToDoubleFunction<ClientOutages> figure) {
    Measurements values = new Measurements();
    rounds.stream().mapToDouble(figure).forEach(values::add);
    return values.median();
  }

  private static double highest(List<ClientOutages> rounds, ToDoubleFunction<ClientOutages> count) {
    return rounds.stream().mapToDouble(count).max().orElseThrow();
  }
}
