package heartbeat4j.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.health.WeightOverride;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.nft.NftProcess;
import heartbeat4j.balancer.probe.OpensslServer;
import heartbeat4j.balancer.runtime.DirectorContext;
import heartbeat4j.balancer.runtime.Netfilter;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that operator requests are answered promptly while the load balancer waits for I/O. */
class DirectorTest {
  private static final String NAME = "ldirectord.cf";

  private static final String SERVICE =
      """
      virtual = 198.51.100.100:80
          real = 192.0.2.11:80 masq 5
          real = 192.0.2.12:80 masq 5
          checktype = on
      """;

  /** This is shorter than the load balancer's timeout for the kernel. */
  private static final int ANSWER_SECONDS_MAX = 20;

  @TempDir private Path directory;
  private final List<String> log = new CopyOnWriteArrayList<>();

  private DirectorContext context() {
    return context(_ -> {});
  }

  private DirectorContext context(Consumer<String> reread) {
    return new DirectorContext(
        "alice",
        () -> new Moment(System.nanoTime()),
        (_, _, _) -> new ProgramRunner.ProgramResult(true, ""),
        (_, line) -> log.add(line),
        directory.resolve("settings"),
        directory.resolve("orders"),
        _ -> {},
        reread,
        new NoConnections());
  }

  private static final class NoConnections implements Netfilter {
    @Override
    public void deleteConnections(int mark, int mask) {}

    @Override
    public void deleteUnmarkedUdpFlows(Set<Endpoint> destinations, int mark, int mask) {}

    @Override
    public Monitor openTransactionMonitor(String table) throws IOException {
      throw new IOException("no kernel");
    }

    @Override
    public Map<Integer, Integer> countConnections(int mark, int mask) {
      return Map.of();
    }

    @Override
    public Optional<Runnable> listenForConntrackEvents(
        int mark, int mask, Listener listener, Runnable round) {
      return Optional.empty();
    }
  }

  private static int weight(Director director) throws Exception {
    return director
        .requestView()
        .get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
        .services()
        .getFirst()
        .servers()
        .getFirst()
        .weight();
  }

  @Test
  void weightOverrideIsAnsweredWhileKernelAndDiskAreBusy() throws Exception {
    // The disk's thread hangs while it polls the file, which simulates a slow disk.
    CountDownLatch diskBusy = new CountDownLatch(1);
    Semaphore diskFree = new Semaphore(0);
    Consumer<String> reread =
        _ -> {
          diskBusy.countDown();
          diskFree.acquireUninterruptibly();
          diskFree.release();
        };
    Path kernelBusy = Files.createFile(directory.resolve("busy"));
    String silent = "while [ -e '" + kernelBusy + "' ]; do sleep 0.05; done";
    Director director =
        new Director(
            Map.of(NAME, ServerHealthTrackerTest.file("autoreload = yes\n" + SERVICE)),
            List.of(),
            context(reread),
            new NftProcess(List.of("sh", "-c", silent)));
    try {
      var activation = director.activateFile(NAME);
      assertTrue(diskBusy.await(ANSWER_SECONDS_MAX, TimeUnit.SECONDS));
      List<Boolean> changed = new ArrayList<>();
      for (int weight : List.of(0, 7, 7)) {
        WeightOverride override = new WeightOverride(weight, Moment.NEVER);

        Director.WeightChange result =
            director
                .setWeightOverride("192.0.2.11", Optional.of(override), () -> true)
                .get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);

        assertEquals(List.of("192.0.2.11:80"), result.servers());
        assertEquals(weight, weight(director));
        changed.add(result.changed());
      }
      assertEquals(List.of(true, true, false), changed);
      assertEquals(false, activation.isDone(), "the kernel was busy all the time");
      assertEquals(false, Files.exists(directory.resolve("orders")), "only the disk thread writes");
    } finally {
      Files.delete(kernelBusy);
      diskFree.release();
      director.shutDown(true);
    }
  }

  @Test
  void serverWithAnUnreadableCertificateEntersServiceWithAWarningUntilItStops() throws Exception {
    try (var server = new OpensslServer(directory, OpensslServer.EMPTY_NAME)) {
      String address = "127.0.0.1:" + server.port();
      String service =
          """
          checkinterval = 1
          virtual = 198.51.100.100:443
              real = %s masq 5
              service = https
              checktimeout = 600
          """
              .formatted(address);
      Director director =
          new Director(
              Map.of(NAME, ServerHealthTrackerTest.file(service)),
              List.of(),
              context(),
              new NftProcess(List.of("false")));
      try {
        String warning =
            "the health of %s is unknown beyond an answer on the TLS port; the log has the cause"
                .formatted(address);
        await(() -> director.summary().problems().contains(warning));
        assertEquals(5, weight(director));
        assertTrue(
            log.stream().anyMatch(it -> it.contains("certificate cannot be parsed")), "" + log);

        server.stop();

        await(() -> weight(director) == 0 && !director.summary().problems().contains(warning));
      } finally {
        director.shutDown(true);
      }
    }
  }

  private static void await(Callable<Boolean> condition) {
    assertTimeoutPreemptively(
        Duration.ofMinutes(2),
        () -> {
          while (!condition.call()) {
            Thread.sleep(50);
          }
        });
  }

  @Test
  void requestsDuringAndAfterTheShutdownAreAnswered() throws Exception {
    Director director =
        new Director(
            Map.of(NAME, ServerHealthTrackerTest.file("")),
            List.of(),
            context(),
            new NftProcess(List.of("false")));

    Thread reload = Thread.ofPlatform().start(director::close);
    while (reload.isAlive()) {
      assertEquals(Optional.empty(), director.deactivateFile(NAME).get(1, TimeUnit.MINUTES));
    }

    assertEquals(Optional.empty(), director.deactivateFile(NAME).get(1, TimeUnit.MINUTES));
    assertEquals(false, director.queryFileActive(NAME).get(1, TimeUnit.MINUTES));
    assertEquals(
        Optional.of("the load balancer has shut down"),
        director.activateFile(NAME).get(1, TimeUnit.MINUTES));
  }
}
