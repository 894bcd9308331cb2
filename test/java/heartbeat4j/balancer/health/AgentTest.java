package heartbeat4j.balancer.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.probe.ProbeRunner;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests agent checks, with which a real server reports its own weight and state. */
class AgentTest {
  private static final String SERVICE =
      """
      virtual = 192.0.2.100:80
          real = 127.0.0.1:80 masq 40
          checktype = on
          agentport = %d
      """;

  /** Returns the state and weight of the server after each reply of its agent. */
  private static List<String> statesAfterReplies(String... lines) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"));
        ProbeRunner probes =
            new ProbeRunner((_, _, _) -> new ProgramRunner.ProgramResult(true, ""))) {
      Thread.ofPlatform().daemon().start(() -> serveReplies(server, lines));
      DirectorFile file = ServerHealthTrackerTest.file(SERVICE.formatted(server.getLocalPort()));
      VirtualService service = file.services().getFirst();
      RealServer real = service.servers().getFirst();
      ServerHealthTracker tracker = new ServerHealthTracker(file);
      List<String> seen = new java.util.ArrayList<>();
      for (int i = 0; i < lines.length; i++) {
        CompletableFuture<CheckResult> answer = new CompletableFuture<>();
        probes.run(real.agent().orElseThrow(), answer::complete);
        tracker.onCheckResult(new Moment(0), real.agent().get(), answer.get(60, TimeUnit.SECONDS));
        int weight =
            tracker.distributions().getFirst().members().stream()
                .mapToInt(TrafficDistribution.Member::weight)
                .sum();
        seen.add(tracker.displayState(service, real) + " " + weight);
      }
      return seen;
    }
  }

  private static void serveReplies(ServerSocket server, String... lines) {
    for (String line : lines) {
      try (Socket client = server.accept()) {
        client.getOutputStream().write(line.getBytes(StandardCharsets.UTF_8));
      } catch (IOException _) {
        return;
      }
    }
  }

  @Test
  void weightIsAPercentageOfTheConfiguredWeight() throws Exception {
    assertEquals(
        List.of("in 20", "in 1", "in 0", "in 80"),
        statesAfterReplies("50%\n", "1%\n", "0%\n", "200%\n"));
  }

  @Test
  void agentStatePersistsUntilALaterReplyRevertsIt() throws Exception {
    assertEquals(
        List.of("drained 0", "drained 0", "in 20", "out 0", "out 0", "in 20"),
        statesAfterReplies(
            "drain\n", "50%\n", "ready\n", "down # 9% left\n", "ready\n", "up, ready\n"));
  }

  @Test
  void emptyOrInvalidReplyKeepsThePreviousWeight() throws Exception {
    assertEquals(List.of("in 10", "in 10", "in 10"), statesAfterReplies("25%\n", "", "nonsense\n"));
  }
}
