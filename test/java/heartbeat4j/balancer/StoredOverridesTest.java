package heartbeat4j.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.StoredData;
import heartbeat4j.balancer.dataplane.ForwardingSysctls;
import heartbeat4j.balancer.health.WeightOverride;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the load balancer of each release has stored about its changes. */
class StoredOverridesTest {
  private static final Moment NOW = new Moment(0);

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "2, 1799384849",
    "3, 1799384874",
    "4, 1799362069",
    "5, 1799362072",
    "6, 1799385007",
    "7, 1799361778"
  })
  void weightsKeepTheirEnds(int format, long drainedUntil) throws IOException {
    Path file = StoredData.copy(format, "balancer", directory).resolve("director.orders");
    WeightOverrides overrides = new WeightOverrides(file, () -> (drainedUntil - 600) * 1000);

    overrides.loadStateFile(NOW);

    assertEquals(
        Map.of(
            "198.51.100.21:80", new WeightOverride(0, NOW.plus(Duration.ofMinutes(10))),
            "198.51.100.22:80", new WeightOverride(7, Moment.NEVER)),
        overrides.activeAt(NOW));
    assertEquals(3, overrides.encode(NOW).size());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6, 7})
  void originalKernelSettingsAreRestored(int format) throws IOException {
    Path file = StoredData.copy(format, "balancer", directory).resolve("director.settings");
    Path forwarding = Files.createDirectories(directory.resolve("net/ipv4")).resolve("ip_forward");
    Path liberal =
        Files.createDirectories(directory.resolve("net/netfilter"))
            .resolve("nf_conntrack_tcp_be_liberal");

    new ForwardingSysctls(file, directory, _ -> {}).restore();

    assertEquals("0", Files.readString(forwarding));
    assertEquals("0", Files.readString(liberal));
  }
}
