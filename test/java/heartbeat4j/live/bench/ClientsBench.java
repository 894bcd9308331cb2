package heartbeat4j.live.bench;

import heartbeat4j.live.bench.ReconnectingClients.Report;
import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Measures the outage of TCP clients under each product, one trial at a time. Started by
 * test/bench/clients.sh, whose header describes the method.
 */
final class ClientsBench {
  /** The age of the youngest connection at the fault. */
  private static final Duration AGE_MIN = Duration.ofSeconds(2);

  /** More busy clients would measure how fast the CPUs answer their requests. */
  private static final int BUSY_MAX = 250;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final String ADDRESS_LOG = "addresses";

  private enum Event {
    POWER,
    MOVE
  }

  private final List<AddressPair> pairs;
  private final Duration limit;

  /** The rounds of each row, by the row's first cells. */
  private final Map<String, List<ClientOutages>> rows = new LinkedHashMap<>();

  private ClientsBench(List<AddressPair> pairs, Duration limit) {
    this.pairs = pairs;
    this.limit = limit;
  }

  /** Arguments: rounds, the limit in seconds, and lists of the products, faults and sizes. */
  public static void main(String[] arguments) throws Exception {
    int rounds = Integer.parseInt(arguments[0]);
    Duration limit = Duration.ofSeconds(Integer.parseInt(arguments[1]));
    // If a step fails, the labs' shutdown hooks remove the hosts.
    List<AddressPair> pairs = inParallel(items(arguments[2]), ClientsBench::start);
    ClientsBench bench = new ClientsBench(pairs, limit);
    Optional<Event> previous = Optional.empty();
    for (int round = 0; round < rounds; round++) {
      for (String fault : items(arguments[3])) {
        Event event = Event.valueOf(fault.toUpperCase(Locale.ROOT));
        for (String size : items(arguments[4])) {
          if (previous.isPresent()) {
            bench.repairAll(previous.get());
          }
          bench.measureAll(event, Integer.parseInt(size));
          previous = Optional.of(event);
        }
      }
    }
    bench.printTable(rounds);
    pairs.forEach(pair -> pair.lab().close());
  }

  private static List<String> items(String list) {
    return List.of(list.split(",", -1));
  }

  private static AddressPair start(String product) throws IOException {
    AddressPair pair = AddressPair.start(product);
    pair.awaitReady();
    // Its priority lets it stamp the event on time while the clients keep the CPUs busy.
    pair.standby()
        .runInBackground(
            ADDRESS_LOG, "env", "TZ=UTC", "nice", "-n", "-20", "ip", "-ts", "monitor", "address");
    return pair;
  }

  private void measureAll(Event event, int connections) throws Exception {
    int busy = Math.min(connections / 2, BUSY_MAX);
    for (AddressPair pair : pairs) {
      String row =
          "%s | %d + %d | %s"
              .formatted(
                  event == Event.POWER ? "Power cut" : "Planned move",
                  connections - busy,
                  busy,
                  pair);
      ClientOutages outages = measure(pair, event, connections, busy);
      rows.computeIfAbsent(row, _ -> new ArrayList<>()).add(outages);
      System.err.println("  " + row + " | " + ClientOutages.cells(List.of(outages)));
    }
  }

  private ClientOutages measure(AddressPair pair, Event event, int connections, int busy)
      throws IOException, InterruptedException {
    try (ClientLoad load = new ClientLoad(pair.lab(), connections)) {
      load.connect(AddressPair.ADDRESS, busy);
      // The fault falls anywhere between two heartbeats.
      long phase = ThreadLocalRandom.current().nextLong(AddressPair.TIMING.beat().toMillis());
      Thread.sleep(AGE_MIN.plusMillis(phase));
      int logOffset = pair.standby().log(ADDRESS_LOG).length();
      long faultMicros = ReconnectingClients.nowMicros();
      switch (event) {
        case POWER -> pair.owner().powerCut();
        case MOVE -> pair.move();
      }
      // The limit counts from the old owner's last answer, which can follow the command.
      pair.lab()
          .await(pair + " releases the address", () -> !pair.owner().holds(AddressPair.ADDRESS));
      long end = System.nanoTime() + limit.toNanos();
      while (!load.haveAllRecovered() && System.nanoTime() - end < 0) {
        Thread.sleep(POLL_INTERVAL);
      }
      List<Report> reports = load.finishClients();
      if (reports.stream().anyMatch(it -> it.error() != 0 && it.error() < faultMicros)) {
        System.out.println("WARNING: " + pair + " has lost connections before the fault");
      }
      return ClientOutages.of(reports, acquiredMicros(pair.standby(), logOffset), limit);
    }
  }

  /** The time at which the kernel first reported the address, after that offset of the log. */
  private static long acquiredMicros(LabHost host, int logOffset) {
    String line =
        host.log(ADDRESS_LOG)
            .substring(logOffset)
            .lines()
            .filter(it -> it.contains("inet " + AddressPair.ADDRESS + "/"))
            .findFirst()
            .orElseThrow(() -> new AssertionError(host.name() + " has not acquired the address"));
    return ChronoUnit.MICROS.between(
        Instant.EPOCH, Instant.parse(line.substring(1, line.indexOf(']')) + "Z"));
  }

  /** The repairs overlap each other, but no measurement. */
  private void repairAll(Event event) throws Exception {
    inParallel(
        pairs,
        pair -> {
          switch (event) {
            case POWER -> pair.boot();
            case MOVE -> pair.moveBack();
          }
          pair.awaitReady();
          return pair;
        });
  }

  private interface Step<T> {
    AddressPair apply(T item) throws IOException;
  }

  private static <T> List<AddressPair> inParallel(List<T> items, Step<T> step)
      throws InterruptedException, ExecutionException {
    List<Callable<AddressPair>> tasks = new ArrayList<>();
    items.forEach(item -> tasks.add(() -> step.apply(item)));
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<AddressPair> results = new ArrayList<>();
      for (Future<AddressPair> result : threads.invokeAll(tasks)) {
        results.add(result.get());
      }
      return results;
    }
  }

  private void printTable(int rounds) {
    System.out.printf(
        "Detection time %d ms. Times are the medians of %d rounds in ms, counts are the highest."
            + " A dash or \"hang\" means no answer within %d s.%n%n",
        AddressPair.DETECTION_TIME.toMillis(), rounds, limit.toSeconds());
    System.out.println("| Fault | Waiting + busy | Product | " + ClientOutages.HEADINGS + " |");
    System.out.println("| --- | --- | --- |" + " ---: |".repeat(9));
    rows.forEach((row, all) -> System.out.printf("| %s | %s |%n", row, ClientOutages.cells(all)));
  }
}
