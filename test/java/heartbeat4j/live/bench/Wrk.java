package heartbeat4j.live.bench;

import heartbeat4j.live.lab.LabHost;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the HTTP load generator wrk on a lab host and parses its report. */
final class Wrk {
  static final int CONNECTIONS = 64;

  private static final int THREADS = 2;
  private static final Pattern TOTALS =
      Pattern.compile("(?s)(\\d+) requests in .*Requests/sec: +([\\d.]+)");

  /** wrk prints these counters only when there are errors. */
  private static final Pattern ERRORS =
      Pattern.compile("(?:connect|read|write|timeout|Non-2xx or 3xx responses:) (\\d+)");

  private Wrk() {}

  /** What happens to a connection after a response. */
  enum Mode {
    KEEP_ALIVE,
    CLOSE
  }

  /**
   * The outcome of one run.
   *
   * @param errors socket errors, timeouts and HTTP error responses
   */
  record Result(long requests, double requestsPerSecond, long errors) {
    static Result parse(String report) {
      Matcher totals = TOTALS.matcher(report);
      if (!totals.find()) {
        throw new AssertionError("wrk reported no request rate:\n" + report);
      }
      return new Result(
          Long.parseLong(totals.group(1)),
          Double.parseDouble(totals.group(2)),
          ERRORS
              .matcher(report)
              .results()
              .mapToLong(counter -> Long.parseLong(counter.group(1)))
              .sum());
    }
  }

  static Result run(LabHost client, String address, Mode mode, int seconds) {
    List<String> command =
        new ArrayList<>(List.of("wrk", "-t" + THREADS, "-c" + CONNECTIONS, "-d" + seconds));
    if (mode == Mode.CLOSE) {
      command.addAll(List.of("-H", "Connection: close"));
    }
    command.add("http://" + address + "/");
    return Result.parse(client.run(command.toArray(String[]::new)).mustSucceed().text());
  }
}
