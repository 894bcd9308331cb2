package heartbeat4j.live.keepalived;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.tools.migrate.ImportResult;
import heartbeat4j.tools.migrate.KeepalivedImport;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a random configuration with Debian's keepalived and, imported, with heartbeat4j. Both pairs
 * go through the same events, and must then have the same addresses, routes and notifications.
 * {@code -Dkeepalived.first} and {@code -Dkeepalived.count} select the seeds.
 */
@LabTest
@Order(1)
@Tag("long")
class KeepalivedDifferentialIT {
  /** More than any fall or rise, and longer than an interface needs to count as recovered. */
  private static final int CHECK_RUNS = 4;

  /** The first host starts alone; a short initdead only saves time. */
  private static final String LAB_SETTINGS = "logfile /var/log/ha-log\ninitdead 10\n";

  /** The two default seeds are cheap, and their reports excuse no difference in placement. */
  static LongStream seeds() {
    if (Long.getLong("keepalived.first") == null && Long.getLong("keepalived.count") == null) {
      return LongStream.of(2, 3);
    }
    long first = Long.getLong("keepalived.first", 1);
    return LongStream.range(first, first + Long.getLong("keepalived.count", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void importedClusterBehavesLikeKeepalived(long seed) {
    LabCondition.need("keepalived", "keepalived");
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    VrrpSetup setup = VrrpSetup.draw(random);
    List<VrrpEvent> events = VrrpEvent.draw(random, setup);
    ImportResult.Ready result = runImport(setup);
    try (Lab keepalived = Lab.up(Pair.BOTH_HEARTBEAT4J, 2, "alice", "bob");
        Lab heartbeat = Lab.up(Pair.BOTH_HEARTBEAT4J, 2, "alice", "bob")) {
      List<VrrpHost> original =
          keepalived.hosts().stream().map(it -> installKeepalived(it, setup)).toList();
      List<VrrpHost> imported =
          heartbeat.hosts().stream().map(it -> installImport(it, result)).toList();
      List<VrrpHost> all = Stream.concat(original.stream(), imported.stream()).toList();
      VrrpComparison comparison = new VrrpComparison(setup, result.remarks(), original, imported);
      Supplier<String> diagnostics =
          () ->
              String.join(
                  "\n",
                  comparison.findDifference().orElse("no difference"),
                  "replay: -Dkeepalived.first=%d -Dkeepalived.count=1".formatted(seed),
                  setup.toString(),
                  String.join("\n", result.remainingSteps()),
                  result.files().get("ha.cf"),
                  keepalived.diagnostics(),
                  heartbeat.diagnostics());
      int identical = 0;
      for (int i = 0; i < events.size(); i++) {
        VrrpEvent event = events.get(i);
        all.stream().filter(it -> it.name().equals(event.host())).forEach(it -> it.apply(event));
        identical += comparison.excuseReportedUnits();
        // The states are equal, too, while neither daemon has noticed the event.
        awaitCheckRuns(all, diagnostics);
        Await.until(
            "the same state after " + events.subList(0, i + 1),
            diagnostics,
            () -> comparison.findDifference().isEmpty());
      }
      System.out.printf(
          "seed %d: %d of %d comparisons allowed no difference%n",
          seed, identical, events.size() * setup.units().size());
    }
  }

  /** Each file is named after its host. */
  private static ImportResult.Ready runImport(VrrpSetup setup) {
    List<KeepalivedImport.Input> inputs =
        VrrpSetup.HOSTS.stream()
            .map(it -> new KeepalivedImport.Input(it, it, setup.render(it)))
            .toList();
    IncludeResolver includes =
        (name, host) ->
            List.of(new IncludeResolver.Source(host + "/" + name, setup.renderScripts(false)));
    ImportResult result = KeepalivedImport.run(inputs, List.of(), includes, "only-a-test");
    return assertInstanceOf(ImportResult.Ready.class, result, result::toString);
  }

  private static VrrpHost installKeepalived(LabHost host, VrrpSetup setup) {
    host.write("ha.d/keepalived.conf", "rw-r--r--", setup.render(host.name()));
    host.write("ha.d/" + VrrpSetup.INCLUDED, "rw-r--r--", setup.renderScripts(false));
    host.setDaemon(
        List.of("keepalived", "--vrrp", "-n", "-l", "-G", "-f", "/etc/ha.d/keepalived.conf"));
    return new VrrpHost(host);
  }

  private static VrrpHost installImport(LabHost host, ImportResult.Ready result) {
    host.write("ha.d/ha.cf", "rw-r--r--", result.files().get("ha.cf") + LAB_SETTINGS);
    host.write("ha.d/haresources", "rw-r--r--", result.files().get("haresources"));
    host.write("ha.d/authkeys", "rw-------", result.files().get("authkeys"));
    return new VrrpHost(host);
  }

  /** Waits until every daemon has repeated each script that it runs. */
  private static void awaitCheckRuns(List<VrrpHost> hosts, Supplier<String> diagnostics) {
    Map<VrrpHost, Map<String, Long>> before = new HashMap<>();
    hosts.stream().filter(VrrpHost::isRunning).forEach(it -> before.put(it, it.checkRuns()));
    before.forEach((host, runs) ->
        Await.until(
            host.name() + " repeats its checks",
            diagnostics,
            () -> areRepeated(runs, host.checkRuns())));
  }

  private static boolean areRepeated(Map<String, Long> before, Map<String, Long> now) {
    return !now.isEmpty()
        && now.keySet().stream()
            .allMatch(it -> now.get(it) >= before.getOrDefault(it, 0L) + CHECK_RUNS);
  }
}
