package heartbeat4j.live.bench;

import heartbeat4j.live.bench.Trial.Course;
import heartbeat4j.live.lab.Fault;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Two hosts of one product and their client, on which the rounds of a {@link Trial} are played. */
final class TrialLab implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** The ping interval per address; it is longer with many addresses, to limit the load. */
  private static final Duration PING_INTERVAL = Duration.ofMillis(2);

  private static final Duration PING_INTERVAL_MANY = Duration.ofMillis(10);

  /** The timeout of each wait. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Trial trial;
  private final Product product;
  private final Lab lab;

  /** Started on first use, so that a lab that only idles is not pinged. */
  private Optional<EchoWatch> client = Optional.empty();

  private Instant eventAt = Instant.EPOCH;

  /** Builds the hosts, and starts the daemons unless the trial measures their start. */
  TrialLab(Trial trial, Product product) {
    this.trial = trial;
    this.product = product;
    this.lab = product.build(trial.settings());
    if (trial.what() != Course.COLD_START) {
      lab.hosts().forEach(LabHost::startDaemon);
    }
  }

  /** Waits until all labs have been ready for a round for that long, or until the timeout. */
  static void awaitStable(Collection<TrialLab> labs, Duration rest) {
    long[] since = {System.nanoTime()};
    until(() -> {
      if (!labs.stream().allMatch(TrialLab::isStable)) {
        since[0] = System.nanoTime();
      }
      return System.nanoTime() - since[0] > rest.toNanos();
    });
  }

  private boolean isStable() {
    return trial.what() == Course.COLD_START
        || (client().areAllAnsweredBy(0) && product.isStable(lab));
  }

  /** Causes the event; returns the outage, or {@link SpeedTable#NEVER} after a timeout. */
  Duration measureOutage() {
    if (!until(this::isStable)) {
      return SpeedTable.NEVER;
    }
    client().resetGaps();
    eventAt = Instant.now();
    switch (trial.what()) {
      case POWER_CUT -> Fault.POWER.inject(owner());
      case CABLE -> Fault.SERVICE_CUT.inject(owner());
      case SWITCH -> product.handOver(owner());
      case COLD_START -> {
        return measureStart();
      }
    }
    return until(() -> client().areAllAnsweredBy(1)) ? client().longestGap() : SpeedTable.NEVER;
  }

  private Duration measureStart() {
    lab.hosts().forEach(LabHost::startDaemon);
    long begin = System.nanoTime();
    return until(() -> client().areAllAnsweredBy(0))
        ? Duration.ofNanos(client().movedAt() - begin)
        : SpeedTable.NEVER;
  }

  /** Undoes the event, so that the first host takes the addresses back. */
  void repair() {
    switch (trial.what()) {
      case POWER_CUT -> Fault.POWER.repair(owner());
      case CABLE -> Fault.SERVICE_CUT.repair(owner());
      case SWITCH -> product.takeBack(owner());
      case COLD_START -> throw new IllegalStateException("a cold start needs new hosts");
    }
  }

  /** The logs and the history up to now, by file name. */
  Map<String, String> collectLogs() {
    Map<String, String> files = new LinkedHashMap<>();
    files.put("event", "%s at %s%n".formatted(trial, eventAt));
    for (LabHost host : lab.hosts()) {
      files.put(host.name() + ".log", host.log("ha-log"));
      files.put(host.name() + ".console", host.log("console"));
    }
    if (product == Product.HEARTBEAT4J) {
      files.put("history.json", lab.hosts().get(1).command("ha", "history", "--json").text());
    }
    return files;
  }

  private LabHost owner() {
    return lab.hosts().getFirst();
  }

  private EchoWatch client() {
    if (client.isEmpty()) {
      Duration interval = trial.addresses() == 1 ? PING_INTERVAL : PING_INTERVAL_MANY;
      client = Optional.of(EchoWatch.start(lab, trial.virtualIps(), interval));
    }
    return client.get();
  }

  private static boolean until(BooleanSupplier holds) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted", e);
      }
    }
    return true;
  }

  @Override
  public void close() {
    client.ifPresent(EchoWatch::close);
    lab.close();
  }
}
