package heartbeat4j.live.resources;

import static heartbeat4j.live.resources.ServicePair.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Every {@link RealService} under every {@link Disturbance}, in one pair. */
@LabTest
@Tag("services")
class ServicesIT {
  private static final Path DIRECTORY = Path.of("target/services");

  /** Three intervals of the monitors, in which a late reaction of the cluster would show. */
  private static final Duration AFTERMATH = Duration.ofSeconds(15);

  private final List<String> failures = new ArrayList<>();

  @Test
  @Timeout(value = 90, unit = TimeUnit.MINUTES)
  void healthyServicesKeepRunningAndFailedOnesRecover() throws IOException, InterruptedException {
    Path image = DIRECTORY.resolve("root.tar");
    assertTrue(Files.exists(image), "no " + image + "; run: test/lab/services.sh build");
    try (ServicePair pair = new ServicePair(image, selected("services", RealService.class))) {
      try {
        pair.start();
        for (Disturbance disturbance : selected("disturbances", Disturbance.class)) {
          pair.settle();
          run(pair, disturbance);
        }
      } finally {
        for (LabHost host : pair.hosts()) {
          Files.writeString(DIRECTORY.resolve(host.name() + ".log"), pair.diagnostics(host));
        }
      }
    }
    assertEquals(List.of(), failures, "the hosts' logs are in " + DIRECTORY);
  }

  /** The constants that the property lists, separated by commas; by default all. */
  private static <T extends Enum<T>> List<T> selected(String property, Class<T> type) {
    String names = System.getProperty(property, "").toUpperCase(Locale.ROOT);
    return names.isEmpty()
        ? List.of(type.getEnumConstants())
        : Stream.of(names.split(",")).map(name -> Enum.valueOf(type, name)).toList();
  }

  private void run(ServicePair pair, Disturbance disturbance) throws InterruptedException {
    List<RealService> affected = disturbance.affectedServices(pair);
    if (affected.isEmpty()) {
      return;
    }
    report(disturbance + " on " + pair.owner().name());
    Baseline baseline = new Baseline(pair);

    try {
      disturbance.inflict(pair);
    } catch (AssertionError e) {
      recordFailure("%s did not happen as planned: %s".formatted(disturbance, e.getMessage()));
      return;
    }
    switch (disturbance.effect()) {
      case NONE, RESTART_BY_PACKAGE -> Thread.sleep(AFTERMATH);
      case RESTART, RESTART_OR_FAILOVER, HANDOVER, FAILOVER -> {}
    }

    for (RealService service : affected) {
      try {
        pair.awaitServed(service);
        baseline.assertEffect(disturbance.effect(), service);
        report("passed: %s, %s".formatted(service, disturbance));
      } catch (AssertionError e) {
        recordFailure("%s, %s: %s".formatted(service, disturbance, e.getMessage()));
      }
    }
    if (!baseline.resets().isEmpty()) {
      report("reset during %s: %s".formatted(disturbance, baseline.resets()));
    }
  }

  /** The remaining disturbances still run. */
  private void recordFailure(String text) {
    failures.add(text);
    report("FAILED: " + text);
  }

  private static void report(String line) {
    System.out.printf("%tT %s%n", LocalTime.now(ZoneId.systemDefault()), line);
  }

  /** The state of the pair before a disturbance, and what has changed since. */
  private static final class Baseline {
    private final ServicePair pair;
    private final int resetCount;
    private final Map<LabHost, Integer> logLengths = new HashMap<>();
    private final Map<RealService, String> invocations = new EnumMap<>(RealService.class);

    Baseline(ServicePair pair) {
      this.pair = pair;
      resetCount = pair.resets().size();
      pair.hosts().forEach(host -> logLengths.put(host, host.log("ha-log").length()));
      pair.services().forEach(service -> invocations.put(service, invocation(service)));
    }

    void assertEffect(Disturbance.Effect effect, RealService service) {
      switch (effect) {
        case NONE -> {
          assertStayed(service, 0);
          assertEquals(invocations.get(service), invocation(service), "the unit's invocation");
        }
        // A restart calls stop even if the service is down.
        case RESTART_BY_PACKAGE ->
            assertStayed(service, service.isLeftStoppedByItsPackage() ? 1 : 0);
        case RESTART -> {
          assertEquals(List.of(), resets(), "reset hosts");
          assertTrue(pair.owner().holds(service.address()), "the group has moved");
          assertNotEquals(invocations.get(service), invocation(service), "the unit's invocation");
        }
        case RESTART_OR_FAILOVER -> assertFalse(stops(service).isEmpty(), "no stop was called");
        case HANDOVER -> {
          assertEquals(List.of(), resets(), "reset hosts");
          assertFalse(stops(service).isEmpty(), "no stop was called");
          assertTrue(pair.standby().holds(service.address()), "the group has not moved");
        }
        case FAILOVER -> {
          assertEquals(List.of(pair.owner().name()), resets(), "reset hosts");
          assertTrue(pair.standby().holds(service.address()), "the group has not moved");
        }
      }
    }

    private void assertStayed(RealService service, int stopCount) {
      assertEquals(List.of(), resets(), "reset hosts");
      assertEquals(stopCount, stops(service).size(), "stops: " + stops(service));
      assertTrue(pair.owner().holds(service.address()), "the group has moved");
    }

    List<String> resets() {
      return pair.resets().stream().skip(resetCount).toList();
    }

    /** The log lines, of both hosts, about calls that stop the service. */
    private List<String> stops(RealService service) {
      String call = ".* Running .*\\Q" + service.resource().replace("::", " ") + "\\E +stop";
      return pair.hosts().stream()
          .flatMap(host -> host.log("ha-log").substring(logLengths.get(host)).lines())
          .filter(line -> line.matches(call))
          .toList();
    }

    /** Changes whenever the service starts on the owner. */
    private String invocation(RealService service) {
      return sh(
          pair.owner(), "systemctl show --value --property=InvocationID " + service.processes());
    }
  }
}
