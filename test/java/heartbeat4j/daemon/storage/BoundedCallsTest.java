package heartbeat4j.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BoundedCallsTest {
  private static final Duration SHORT = Duration.ofMillis(10);
  private static final Duration LONG = Duration.ofMinutes(1);

  @Test
  void blockedCallIsNotRepeatedAndDelaysNoOtherSubject() throws InterruptedException {
    BoundedCalls<String> calls = new BoundedCalls<>();
    CompletableFuture<String> stalled = new CompletableFuture<>();
    try {
      assertEquals(Optional.empty(), calls.call("sdb", SHORT, stalled::join));

      assertEquals(Optional.empty(), calls.call("sdb", SHORT, () -> "second call"));
      assertEquals(Optional.of("free"), calls.call("sdc", LONG, () -> "free"));
    } finally {
      stalled.complete("free");
    }
    assertEquals(Optional.of("free"), calls.call("sdb", LONG, () -> "free"));
  }
}
