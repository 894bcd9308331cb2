package heartbeat4j.live.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.faults.FaultSeries.Step;
import heartbeat4j.live.lab.AnswerTimeline;
import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.ClientProbe;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Fault;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Safety;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Injects a series of faults into random hosts of a pair with two addresses. After each fault,
 * exactly one host must answer for each address. Two may have answered meanwhile only during a
 * partition.
 */
@LabTest
@Order(2)
class FaultSeriesIT {
  private static final String OTHER = "198.51.100.101";
  private static final Path REPORT = Path.of("target/fault-series.txt");

  /** An address counts as stable once a single host has answered for it for this long. */
  private static final Duration STABLE = Duration.ofSeconds(2);

  /** These faults interrupt the heartbeats on all links, so both nodes may own every group. */
  private static final Set<Fault> PARTITIONS = Set.of(Fault.ALL_CUT, Fault.ALL_MUTE);

  /** Short, and begun by an owner's lost address; then death by kill, freeze and stop. */
  private static final long SEED = 110326;

  private final FaultSeries series = FaultSeries.orElse(SEED, 7, Set.of());

  @Test
  void noFaultLeavesAnAddressWithoutAnOwnerAndOnlyAPartitionGivesItTwo() throws IOException {
    Files.deleteIfExists(REPORT);
    try (Lab lab = build();
        ArpWatch first = ArpWatch.start(lab, Cluster.FLOATING);
        ArpWatch second = ArpWatch.start(lab, OTHER)) {
      Map<String, ArpWatch> watches = new TreeMap<>(Map.of(Cluster.FLOATING, first, OTHER, second));
      ClientProbe client = ClientProbe.start(lab, Cluster.FLOATING);
      lab.hosts().forEach(LabHost::startDaemon);
      awaitOneOwnerEach(lab, watches, "both daemons are started");
      for (Step step : series.steps(List.of("primary", "secondary"))) {
        play(lab, watches, step);
        client.awaitAnswerFrom(awaitSoleOwner(lab, first));
      }
    }
  }

  private static Lab build() {
    Lab lab = Lab.up(Pair.BOTH_HEARTBEAT4J, 2, "primary", "secondary");
    for (LabHost host : lab.hosts()) {
      String config = Cluster.config("off", "bcast eth0 eth1").replace("initdead 30", "initdead 6");
      host.write("ha.d/ha.cf", "rw-r--r--", config);
      host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 not-a-secret\n");
      host.write(
          "ha.d/haresources",
          "rw-r--r--",
          "primary %s/24/eth0 Svc::p\nsecondary %s/24/eth0 Svc::s\n"
              .formatted(Cluster.FLOATING, OTHER));
      host.write("ha.d/resource.d/Svc", "rwxr-xr-x", Cluster.serviceScript());
    }
    return lab;
  }

  private void play(Lab lab, Map<String, ArpWatch> watches, Step step) throws IOException {
    LabHost host = lab.host(step.host());
    long begin = ArpWatch.mark();
    step.fault().inject(host);
    sleepUntil(begin + step.length().toNanos());
    step.fault().repair(host);
    long repaired = ArpWatch.mark();
    awaitOneOwnerEach(lab, watches, step + "\n" + series.replay(step));
    StringBuilder line = new StringBuilder(step.toString());
    line.append("; whole after ").append((ArpWatch.mark() - repaired) / 1_000_000).append(" ms");
    watches.forEach((address, watch) -> line.append(summary(address, watch.since(begin))));
    Files.writeString(REPORT, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    if (!PARTITIONS.contains(step.fault())) {
      for (ArpWatch watch : watches.values()) {
        AnswerTimeline.Part seen = watch.since(begin);
        String context = step + "\n" + seen + "\n" + series.replay(step) + "\n";
        Safety.check(() ->
            assertEquals(Duration.ZERO, seen.overlapTime(), () -> context + lab.diagnostics()));
      }
    }
  }

  private static String summary(String address, AnswerTimeline.Part seen) {
    return "; %s: two owners %d ms, none %d ms"
        .formatted(address, seen.overlapTime().toMillis(), seen.outageTime().toMillis());
  }

  private static void awaitOneOwnerEach(Lab lab, Map<String, ArpWatch> watches, String after) {
    lab.await(
        "each address has one owner, after " + after,
        () ->
            watches.values().stream().allMatch(w -> w.soleOwner(STABLE).isPresent())
                && lab.hosts().stream().allMatch(FaultSeriesIT::isSettled));
  }

  /** A delayed watch can miss a reply at any time, and then briefly reports no sole owner. */
  private static String awaitSoleOwner(Lab lab, ArpWatch watch) {
    AtomicReference<String> owner = new AtomicReference<>();
    lab.await(
        "the address has one owner",
        () -> {
          watch.soleOwner(STABLE).ifPresent(owner::set);
          return owner.get() != null;
        });
    return owner.get();
  }

  private static boolean isSettled(LabHost host) {
    return host.daemonRuns()
        && Set.of("all", "local", "foreign", "none").contains(host.rscStatus());
  }

  private static void sleepUntil(long nanos) {
    try {
      Thread.sleep(Duration.ofNanos(Math.max(0, nanos - ArpWatch.mark())));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }
}
