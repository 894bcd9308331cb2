package heartbeat4j.live.bench;

import static heartbeat4j.protocol.model.Invariants.check;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.live.bench.OwnershipTimes.Case;
import heartbeat4j.live.lab.AnswerTimeline;
import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Fault;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Injects faults into the owner of a virtual IP under each {@link Product}, and measures at the
 * switch how long two hosts answered for the address and how long none did. Started by
 * test/bench/ownership.sh.
 */
final class OwnershipBench {
  /** How long primary must have been the only owner, with both daemons stable. */
  private static final Duration QUIET = Duration.ofSeconds(8);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** Longer than any of the products needs to recover by itself. */
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(100);

  /**
   * The limit for all cases together, after which the run fails. Heartbeat 3 does not always start.
   */
  private static final int STARTS_MAX = 20;

  private final OwnershipTimes times;
  private final List<Case> cases;
  private final Path timelines;

  /** The result of one case for one product. */
  private record Result(AnswerTimeline.Part seen, boolean settled) {
    @Override
    public String toString() {
      String text = seconds(seen.overlapTime()) + " / " + seconds(seen.outageTime());
      if (!settled) {
        text += " (never ended)";
      }
      // The watcher's longest pause, on a busy machine, is the margin of error.
      return seen.longestPause().isZero() ? text : text + " ± " + seconds(seen.longestPause());
    }

    private static String seconds(Duration time) {
      return String.format(Locale.ROOT, "%.2f", time.toMillis() / 1000.0);
    }
  }

  private OwnershipBench(OwnershipTimes times, List<Case> cases, Path timelines) {
    this.times = times;
    this.cases = cases;
    this.timelines = timelines;
  }

  /** Arguments: the file for the timelines, then names of timings and faults (default: all). */
  public static void main(String[] arguments) throws Exception {
    List<String> names = Arrays.asList(arguments).subList(1, arguments.length);
    for (OwnershipTimes times : OwnershipTimes.values()) {
      List<Case> cases =
          times.cases().stream().filter(c -> isSelected(names, c.fault(), Fault.values())).toList();
      if (isSelected(names, times, OwnershipTimes.values()) && !cases.isEmpty()) {
        new OwnershipBench(times, cases, Path.of(arguments[0])).print();
      }
    }
  }

  /** Whether the constant is named, or no constant of its enum is. */
  private static <E extends Enum<E>> boolean isSelected(List<String> names, E one, E[] all) {
    return names.contains(name(one)) || Arrays.stream(all).noneMatch(e -> names.contains(name(e)));
  }

  private static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private void print() throws Exception {
    Map<Product, List<Result>> results = measure();
    StringBuilder table =
        new StringBuilder("\n" + times + "\n\n| seconds with two owners / with none |");
    results.keySet().forEach(product -> table.append(' ').append(product).append(" |"));
    table.append("\n| --- |").repeat(" --- |", results.size()).append('\n');
    for (int i = 0; i < cases.size(); i++) {
      int row = i;
      table.append("| ").append(cases.get(i)).append(" |");
      results.values().forEach(r -> table.append(' ').append(r.get(row)).append(" |"));
      table.append('\n');
    }
    System.out.print(table);
  }

  /** Measures all products in parallel, since they are mostly waiting. */
  private Map<Product, List<Result>> measure() throws Exception {
    Map<Product, Future<List<Result>>> running = new EnumMap<>(Product.class);
    Map<Product, List<Result>> results = new EnumMap<>(Product.class);
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
      for (Product product : Product.values()) {
        Callable<List<Result>> task = () -> measure(product);
        running.put(product, threads.submit(task));
      }
      for (Map.Entry<Product, Future<List<Result>>> entry : running.entrySet()) {
        results.put(entry.getKey(), entry.getValue().get());
      }
    }
    return results;
  }

  private List<Result> measure(Product product) throws IOException {
    List<Result> results = new ArrayList<>();
    int starts = 0;
    while (results.size() < cases.size()) {
      // Build new hosts after a case that did not recover, or after a failed start.
      check(starts++ < STARTS_MAX, "%s: %d starts were not enough", product, STARTS_MAX);
      try (Lab lab = product.build(times.settings());
          ArpWatch watch = ArpWatch.start(lab, Cluster.FLOATING)) {
        lab.hosts().forEach(LabHost::startDaemon);
        boolean settled = awaitRecovery(product, lab, watch);
        while (settled && results.size() < cases.size()) {
          Result result = measure(product, cases.get(results.size()), lab, watch);
          results.add(result);
          settled = result.settled();
        }
      }
    }
    return results;
  }

  private Result measure(Product product, Case what, Lab lab, ArpWatch watch) throws IOException {
    LabHost primary = lab.host("primary");
    long begin = ArpWatch.mark();
    what.fault().inject(primary);
    sleep(what.length().minusNanos(ArpWatch.mark() - begin));
    what.fault().repair(primary);
    boolean settled = awaitRecovery(product, lab, watch);
    Result result = new Result(watch.since(begin), settled);
    log(product, what, result);
    return result;
  }

  /** Waits for a lasting recovery: Heartbeat 3 restarts itself after a partition. */
  private boolean awaitRecovery(Product product, Lab lab, ArpWatch watch) {
    long begin = ArpWatch.mark();
    long stableSince = begin;
    for (long now = begin; now - begin < RECOVERY_TIMEOUT.toNanos(); now = ArpWatch.mark()) {
      boolean stable =
          watch.since(now - POLL_INTERVAL.toNanos()).isAnsweredOnlyBy("primary")
              && product.isStable(lab);
      if (!stable) {
        stableSince = ArpWatch.mark();
      } else if (now - stableSince > QUIET.toNanos()) {
        return true;
      }
      sleep(POLL_INTERVAL);
    }
    return false;
  }

  private static void sleep(Duration time) {
    try {
      Thread.sleep(time.isNegative() ? Duration.ZERO : time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private synchronized void log(Product product, Case what, Result result) throws IOException {
    String head = "=== %s, %s, %s: %s%n".formatted(times, product, what, result);
    System.err.print(head);
    Files.writeString(
        timelines,
        head + result.seen() + "\n",
        UTF_8,
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }
}
