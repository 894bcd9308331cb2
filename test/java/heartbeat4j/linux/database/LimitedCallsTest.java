package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.linux.database.LimitedCalls.Limit;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.server.DiskProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class LimitedCallsTest {
  private static final Limit AMPLE = Limit.ofSeconds(60);

  private final LimitedCalls calls = new LimitedCalls("test", new DiskProbe(Path.of("/dev/null")));

  @Test
  void failureReachesTheCaller() {
    IOException failure = new IOException("no space");

    assertEquals(
        failure,
        assertThrows(
            IOException.class,
            () ->
                calls.call(
                    AMPLE,
                    () -> {
                      throw failure;
                    })));
  }

  @Test
  void abandonedCallFailsLaterOnesUntilItReturnsAndThenHasNoEffect() throws Exception {
    Semaphore kernel = new Semaphore(0);
    AtomicBoolean effect = new AtomicBoolean();
    assertThrows(
        TimeoutException.class,
        () ->
            calls.call(
                Limit.ofSeconds(0),
                () -> {
                  while (!Thread.currentThread().isInterrupted()) {
                    LockSupport.park();
                  }
                  kernel.acquireUninterruptibly();
                  ClusterProcesses.requireNotAbandoned();
                  return effect.getAndSet(true);
                }));

    assertThrows(TimeoutException.class, () -> calls.call(AMPLE, () -> effect.getAndSet(true)));
    kernel.release();
    while (!calls.isIdle()) {
      Thread.sleep(1);
    }

    assertFalse(calls.call(AMPLE, effect::get));
  }
}
