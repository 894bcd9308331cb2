package heartbeat4j.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.health.ServiceEvent;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ServiceCommandsTest {
  private static final Moment START = new Moment(0);
  private static final CheckResult GOOD = new CheckResult(true, "good", Duration.ZERO);
  private static final CheckResult BAD = new CheckResult(false, "bad", Duration.ZERO);

  private final ServerHealthTracker tracker =
      new ServerHealthTracker(
          ServerHealthTrackerTest.file(
              """
              virtual = 192.0.2.100:80
                  real = 198.51.100.11:80 masq
                  fallbackcommand = "/bin/sorry now"
                  quorum_down = "/bin/down"
                  omega = yes
              """));
  private final ServerCheck check =
      tracker.file().services().getFirst().servers().getFirst().healthCheck();

  private final BlockingQueue<String> executed = new LinkedBlockingQueue<>();
  private final ServiceCommands commands =
      new ServiceCommands(
          (line, arguments, _) -> {
            executed.add(line + " " + String.join(" ", arguments));
            return new ProgramRunner.ProgramResult(true, "");
          },
          (_, _) -> {});

  private void recordResult(CheckResult result) {
    tracker.onCheckResult(START, check, result).stream()
        .filter(event -> event.kind() == ServiceEvent.Kind.SERVICE)
        .forEach(commands::onServiceEvent);
  }

  /** The first success stops the fallback, which a previous daemon may have started. */
  private void bringServiceUp() throws InterruptedException {
    recordResult(GOOD);
    assertEquals(List.of("/bin/sorry now stop 192.0.2.100:80 tcp"), nextCommands(1));
  }

  private List<String> nextCommands(int count) throws InterruptedException {
    String[] all = new String[count];
    for (int i = 0; i < count; i++) {
      all[i] = executed.poll(60, TimeUnit.SECONDS);
    }
    return java.util.Arrays.stream(all).sorted().toList();
  }

  @Test
  void commandsRunWhenTheLastServerFailsAndWhenOneRecovers() throws InterruptedException {
    bringServiceUp();
    recordResult(BAD);
    assertEquals(List.of("/bin/down ", "/bin/sorry now start 192.0.2.100:80 tcp"), nextCommands(2));

    recordResult(GOOD);
    assertEquals(List.of("/bin/sorry now stop 192.0.2.100:80 tcp"), nextCommands(1));
  }

  @Test
  void serviceThatWasNeverUpStartsItsFallbackOnceAfterTheFirstResults() {
    commands.startPendingFallbackCommands(tracker.downServices());
    commands.close();
    assertEquals(List.of(), List.copyOf(executed));

    recordResult(BAD);
    commands.startPendingFallbackCommands(tracker.downServices());
    commands.startPendingFallbackCommands(tracker.downServices());
    commands.close();

    assertEquals(List.of("/bin/sorry now start 192.0.2.100:80 tcp"), List.copyOf(executed));
  }

  @Test
  void startedFallbackIsStoppedAtShutdown() throws InterruptedException {
    bringServiceUp();
    recordResult(BAD);
    nextCommands(2);

    commands.runShutdownCommands(tracker.upServices());
    commands.close();

    assertEquals(List.of("/bin/sorry now stop 192.0.2.100:80 tcp"), List.copyOf(executed));
    assertTrue(tracker.upServices().isEmpty());
  }

  @Test
  void omegaRunsQuorumDownAtShutdown() throws InterruptedException {
    bringServiceUp();

    commands.runShutdownCommands(tracker.upServices());
    commands.close();

    assertEquals(List.of("/bin/down "), List.copyOf(executed));
  }
}
