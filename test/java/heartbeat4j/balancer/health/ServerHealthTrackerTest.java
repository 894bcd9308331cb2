package heartbeat4j.balancer.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.config.DirectorFileParser;
import heartbeat4j.balancer.config.FakeHostResolver;
import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

public class ServerHealthTrackerTest {
  private static final Moment START = new Moment(0);
  private static final CheckResult GOOD = new CheckResult(true, "HTTP 200", Duration.ofMillis(3));
  private static final CheckResult BAD = new CheckResult(false, "HTTP 500", Duration.ofMillis(12));

  private static final String TWO_SERVERS =
      """
      failurecount = 2
      virtual = 192.0.2.100:80
          real = 198.51.100.11:80 masq 5
          real = 198.51.100.12:80 masq 3
          fallback = 198.51.100.99:80 masq
      """;

  private final DirectorFile file = file(TWO_SERVERS);
  private final ServerHealthTracker tracker = new ServerHealthTracker(file);

  public static DirectorFile file(String text) {
    DirectorFile.Read read = DirectorFileParser.parse(text, new FakeHostResolver());
    return assertInstanceOf(DirectorFile.Read.Accepted.class, read, read::toString).file();
  }

  private static RealServer server(DirectorFile file, int index) {
    return file.services().getFirst().servers().get(index);
  }

  private List<String> recordResult(int server, CheckResult result) {
    return tracker
        .onCheckResult(START, server(tracker.file(), server).healthCheck(), result)
        .stream()
        .map(ServiceEvent::text)
        .toList();
  }

  /** Formats the members as "LAST_OCTET:WEIGHT", such as "11:5 12:3", followed by any fallback. */
  private String formatWeights() {
    TrafficDistribution share = tracker.distributions().getFirst();
    String members =
        String.join(
            " ",
            share.members().stream().map(m -> lastOctet(m.endpoint()) + ":" + m.weight()).toList());
    return members + share.fallback().map(f -> " -> " + lastOctet(f.endpoint())).orElse("");
  }

  private static int lastOctet(Endpoint endpoint) {
    return endpoint.address().getAddress()[3];
  }

  @Test
  void checkThatCannotRunRemovesNoServerAndAdmitsNone() {
    var failure = new CheckFailure(CheckFailure.Cause.NOT_RUN);
    var unknown = new CheckResult(false, "no CA file", Duration.ZERO, OptionalInt.empty(), failure);
    recordResult(0, GOOD);

    for (int i = 0; i < 3; i++) {
      recordResult(0, unknown);
      recordResult(1, unknown);
    }

    assertEquals("11:5", formatWeights().replace(" 12:0", ""));
  }

  @Test
  void outReasonQuotesNothingFromTheCheckOrTheAgent() {
    DirectorFile one =
        file(
            """
            virtual = 192.0.2.100:80
                real = 198.51.100.11:80 masq
                agentport = 81
                risecount = 2
            """);
    var health = new ServerHealthTracker(one);
    RealServer server = server(one, 0);
    var login = new CheckFailure(CheckFailure.Cause.LOGIN);
    var refused = new CheckResult(false, "hunter", Duration.ZERO, OptionalInt.empty(), login);
    List<String> reasons = new ArrayList<>();

    for (CheckResult result : List.of(refused, GOOD, GOOD)) {
      var _ = health.onCheckResult(START, server.healthCheck(), result);
      reasons.add(health.outReason(one.services().getFirst(), server));
    }
    var down = new CheckResult(true, "down # hunter", Duration.ZERO);
    var _ = health.onCheckResult(START, server.agent().orElseThrow(), down);
    reasons.add(health.outReason(one.services().getFirst(), server));

    assertEquals(List.of("login failed", "recovering", "", "agent reports down"), reasons);
  }

  @Test
  void serverGetsNoTrafficBeforeItsFirstSuccessfulCheck() {
    assertEquals("11:0 12:0 -> 99", formatWeights());

    List<String> events = recordResult(0, GOOD);

    assertEquals("11:5 12:0", formatWeights());
    assertEquals(
        List.of(
            "real server 198.51.100.11:80 of 192.0.2.100:80 tcp is up: HTTP 200 after 3 ms",
            "service 192.0.2.100:80 tcp is up"),
        events);
  }

  @Test
  void serverIsRemovedAfterFailurecountFailuresWithAReason() {
    recordResult(0, GOOD);
    recordResult(1, GOOD);

    assertEquals(List.of(), recordResult(0, BAD));
    assertEquals("11:5 12:3", formatWeights());

    assertEquals(
        List.of(
            "real server 198.51.100.11:80 of 192.0.2.100:80 tcp is down:"
                + " HTTP 500 after 12 ms,"
                + " 2 of 2 failures"),
        recordResult(0, BAD));
    assertEquals("12:3", formatWeights());
  }

  @Test
  void firstFailureAfterAStartDoesNotEndTheConnectionsOfAServer() {
    recordResult(1, GOOD);

    recordResult(0, BAD);
    assertEquals("11:0 12:3", formatWeights());

    recordResult(0, BAD);
    assertEquals("12:3", formatWeights());
  }

  @Test
  void oneSuccessResetsTheFailureCount() {
    recordResult(0, GOOD);
    recordResult(0, BAD);
    recordResult(0, GOOD);
    recordResult(0, BAD);

    assertEquals("11:5 12:0", formatWeights());
  }

  @Test
  void fallbackIsUsedOnlyWhileNoServerIsUp() {
    recordResult(0, GOOD);
    recordResult(0, BAD);

    List<String> events = recordResult(0, BAD);

    assertEquals("12:0 -> 99", formatWeights());
    assertEquals(
        "service 192.0.2.100:80 tcp has no available real server;"
            + " new connections go to 198.51.100.99:80"
            + " masq",
        events.getLast());
    recordResult(1, GOOD);
    assertEquals("12:3", formatWeights());
  }

  @Test
  void drainedServerHasWeightZeroUntilTheOverrideEnds() {
    recordResult(0, GOOD);
    recordResult(1, GOOD);
    Moment end = START.plus(Duration.ofMinutes(30));

    tracker.setWeightOverrides(Map.of(server(file, 0).endpoint(), new WeightOverride(0, end)));
    assertEquals("11:0 12:3", formatWeights());

    tracker.setWeightOverrides(Map.of());
    assertEquals("11:5 12:3", formatWeights());
  }

  @Test
  void weightOverrideSurvivesAReload() {
    recordResult(0, GOOD);
    tracker.setWeightOverrides(
        Map.of(server(file, 0).endpoint(), new WeightOverride(9, Moment.NEVER)));

    tracker.reconfigure(file(TWO_SERVERS.replace("masq 5", "masq 6")));
    assertEquals("11:9 12:0", formatWeights());

    tracker.setWeightOverrides(Map.of());
    assertEquals("11:6 12:0", formatWeights());
  }

  @Test
  void reloadKeepsCheckResultsAndANewServerAwaitsItsCheck() {
    recordResult(0, GOOD);
    recordResult(1, BAD);
    recordResult(1, BAD);

    tracker.reconfigure(file(TWO_SERVERS + "    real = 198.51.100.13:80 masq 1\n"));

    assertEquals("11:5 13:0", formatWeights());
    recordResult(2, GOOD);
    assertEquals("11:5 13:1", formatWeights());
  }

  @Test
  void serverInMaintenanceGetsNoNewConnections() {
    recordResult(0, GOOD);
    recordResult(1, GOOD);

    tracker.setServersInMaintenance(Set.of(server(file, 1).endpoint()));

    assertEquals("11:5 12:0", formatWeights());
  }

  @Test
  void quiescentServerKeepsItsConnectionsWhenItFails() {
    tracker.reconfigure(file("quiescent = yes\n" + TWO_SERVERS));
    recordResult(0, GOOD);
    recordResult(1, GOOD);
    recordResult(0, BAD);
    recordResult(0, BAD);

    assertEquals("11:0 12:3", formatWeights());
  }

  @Test
  void configuredWeightZeroMeansNoNewConnections() {
    tracker.reconfigure(file(TWO_SERVERS.replace("masq 3", "masq 0")));
    recordResult(0, GOOD);
    recordResult(1, GOOD);

    assertEquals("11:5 12:0", formatWeights());
  }

  @Test
  void quorumChangesWithHysteresis() {
    tracker.reconfigure(file(TWO_SERVERS + "    quorum = 5\n    hysteresis = 2\n"));

    recordResult(0, GOOD);
    assertEquals("11:0 12:0 -> 99", formatWeights(), "5 is less than 5 + 2");
    recordResult(1, GOOD);
    assertEquals("11:5 12:3", formatWeights());
    recordResult(0, BAD);
    recordResult(0, BAD);
    assertEquals("12:3", formatWeights(), "3 is not less than 5 - 2");
    recordResult(1, BAD);
    recordResult(1, BAD);
    assertEquals(" -> 99", formatWeights());
    recordResult(1, GOOD);
    assertEquals("12:0 -> 99", formatWeights());
  }

  @Test
  void failedServerReturnsAfterRisecountSuccesses() {
    String three = TWO_SERVERS.replace("masq 3", "masq risecount:3 3");
    tracker.reconfigure(file("risecount = 2\n" + three));
    for (CheckResult result : List.of(GOOD, BAD, BAD, GOOD)) {
      recordResult(0, result);
      recordResult(1, result);
    }
    assertEquals(" -> 99", formatWeights());

    recordResult(0, GOOD);
    recordResult(1, GOOD);
    assertEquals("11:5", formatWeights());
    recordResult(1, GOOD);
    assertEquals("11:5 12:3", formatWeights());
  }

  /** There may be thousands of other services, so their distributions must not be recomputed. */
  @Test
  void checkResultDoesNotRecomputeOtherServices() {
    String second = "virtual = 192.0.2.101:80\n    real = 198.51.100.21:80 masq\n";
    tracker.reconfigure(file(TWO_SERVERS + second));
    TrafficDistribution other = tracker.distributions().get(1);

    recordResult(0, GOOD);

    assertEquals("11:5 12:0", formatWeights());
    assertSame(other, tracker.distributions().get(1));
  }

  @Test
  void eachServerIsCheckedAtItsOwnInterval() {
    String own = TWO_SERVERS.replace("masq 3", "masq checkinterval:1 3");
    CheckSchedule schedule = new CheckSchedule();
    schedule.configure(START, file("checkinterval = 10\n" + own));
    Map<ServerCheck, Integer> checkCounts = new HashMap<>();

    for (int i = 0; i < 600; i++) {
      for (ServerCheck check : schedule.takeDueChecks(START.plus(Duration.ofMillis(100L * i)))) {
        checkCounts.merge(check, 1, Integer::sum);
        schedule.onCheckFinished(check, GOOD);
      }
    }

    assertTrue(checkCounts.get(server(file, 0).healthCheck()) <= 7, checkCounts::toString);
    assertTrue(checkCounts.get(server(file, 1).healthCheck()) >= 59, checkCounts::toString);
  }

  @Test
  void checkResultAppliesToEveryServiceThatUsesTheServer() {
    String second = "virtual = 192.0.2.101:80\n    real = 198.51.100.11:80 masq\n";
    tracker.reconfigure(file(TWO_SERVERS + second));

    List<String> events = recordResult(0, GOOD);

    assertEquals(4, events.size(), events::toString);
  }

  /** Compares the distributions with a simple model of the latest check results. */
  @Property(tries = 100, seed = "1", shrinking = ShrinkingMode.OFF)
  void distributionsDependOnlyOnCheckResults(@ForAll Random random) {
    DirectorFile any = file("failurecount = " + (1 + random.nextInt(3)) + "\n" + services(random));
    ServerHealthTracker randomTracker = new ServerHealthTracker(any);
    Map<ServerCheck, Boolean> healthy = new HashMap<>();
    Map<ServerCheck, Integer> failures = new HashMap<>();
    List<RealServer> servers = any.services().stream().flatMap(s -> s.servers().stream()).toList();

    for (int i = 0; i < 200; i++) {
      RealServer server = servers.get(random.nextInt(servers.size()));
      boolean good = random.nextInt(3) > 0;
      randomTracker.onCheckResult(START, server.healthCheck(), good ? GOOD : BAD);
      int failed = good ? 0 : failures.merge(server.healthCheck(), 1, Integer::sum);
      failures.put(server.healthCheck(), failed);
      boolean before = healthy.getOrDefault(server.healthCheck(), false);
      if (good || failed >= server.fall() || healthy.containsKey(server.healthCheck())) {
        healthy.put(server.healthCheck(), good || (before && failed < server.fall()));
      }

      for (TrafficDistribution share : randomTracker.distributions()) {
        assertDistribution(share, healthy);
      }
    }
  }

  private static String services(Random random) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i <= random.nextInt(3); i++) {
      text.append("virtual = 192.0.2.%d:80\n".formatted(100 + i));
      for (int j = 0; j <= random.nextInt(4); j++) {
        text.append(
            "    real = 198.51.100.%d:80 masq %d\n"
                .formatted(11 + random.nextInt(3) * 10 + j, 1 + random.nextInt(4)));
      }
      if (random.nextBoolean()) {
        text.append("    fallback = 198.51.100.99 masq\n");
      }
    }
    return text.toString();
  }

  private static void assertDistribution(
      TrafficDistribution share, Map<ServerCheck, Boolean> healthy) {
    Map<Endpoint, Integer> expected = new HashMap<>();
    for (RealServer server : share.service().servers()) {
      if (!healthy.containsKey(server.healthCheck())) {
        expected.put(server.endpoint(), 0);
      } else if (healthy.get(server.healthCheck())) {
        expected.put(server.endpoint(), server.weight());
      }
    }
    Map<Endpoint, Integer> actual = new HashMap<>();
    share.members().forEach(member -> actual.put(member.endpoint(), member.weight()));
    assertEquals(expected, actual);
    boolean none = expected.values().stream().allMatch(weight -> weight == 0);
    boolean usesFallback = none && share.service().fallback().isPresent();
    assertEquals(usesFallback, share.fallback().isPresent());
    assertEquals(none && !usesFallback, share.refusesConnections());
  }

  @Test
  void checksAreSpreadOverTheIntervalAndNoneIsLate() {
    StringBuilder text = new StringBuilder("checkinterval = 10\nvirtual = 192.0.2.100:80\n");
    text.append("    real = 198.51.100.1->198.51.100.100:80 masq\n");
    CheckSchedule schedule = new CheckSchedule();
    schedule.configure(START, file(text.toString()));
    Map<ServerCheck, Moment> last = new HashMap<>();
    Duration tick = Duration.ofMillis(100);
    int most = 0;

    for (Moment now = START; now.nanos() < 60_000_000_000L; now = now.plus(tick)) {
      List<ServerCheck> due = schedule.takeDueChecks(now);
      for (ServerCheck check : due) {
        Moment before = last.put(check, now);
        assertTrue(before == null || now.since(before).toMillis() <= 10_100);
        schedule.onCheckFinished(check, GOOD);
      }
      if (now.nanos() > 20_000_000_000L) {
        most = Math.max(most, due.size());
      }
    }

    assertEquals(100, last.size());
    assertTrue(most <= 2, "so many at once: " + most);
  }

  @Test
  void hangingCheckDelaysNoOther() {
    CheckSchedule schedule = new CheckSchedule();
    schedule.configure(START, file);
    List<ServerCheck> first = schedule.takeDueChecks(START.plus(Duration.ofSeconds(1)));
    schedule.onCheckFinished(first.get(1), GOOD);

    assertEquals(2, first.size());
    assertEquals(List.of(first.get(1)), schedule.takeDueChecks(START.plus(Duration.ofSeconds(20))));
  }

  @Test
  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  void checksOfDeadServersDoNotStarveOtherChecks() {
    CheckResult none = new CheckResult(false, "no answer", Duration.ofSeconds(5));
    CheckSchedule schedule = new CheckSchedule();
    schedule.configure(
        START,
        file(
            """
            virtual = 192.0.2.100:80
                real = 198.51.100.1->198.51.103.232:80 masq
            """));
    List<ServerCheck> all = schedule.takeDueChecks(START.plus(Duration.ofSeconds(5)));
    ServerCheck alive = all.getLast();
    all.forEach(check -> schedule.onCheckFinished(check, check == alive ? GOOD : none));

    List<ServerCheck> next = schedule.takeDueChecks(START.plus(Duration.ofSeconds(60)));

    assertEquals(1000, all.size());
    assertEquals(CheckSchedule.SLOW_MAX + 1, next.size());
    assertTrue(next.contains(alive));

    next.forEach(check -> schedule.onCheckFinished(check, none));

    List<ServerCheck> last = schedule.takeDueChecks(START.plus(Duration.ofSeconds(61)));
    assertEquals(1000 - CheckSchedule.SLOW_MAX - 1, last.size());
    assertTrue(last.stream().noneMatch(next::contains));
  }
}
