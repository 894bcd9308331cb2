package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectorManagerTest {
  /** The JVM reports slightly less heap than the launcher sets: it excludes one survivor space. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1000, 10_000, 40_000})
  void launcherHeapSizeSufficesForTheNumberOfRealServers(int servers) {
    long megabytes = 48L + servers / 250;

    assertTrue(DirectorManager.realServersMaxForHeap(megabytes * 960_000) >= servers);
  }
}
