package heartbeat4j.daemon.control.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.ListenAddress;
import heartbeat4j.config.model.StartupSettings;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Claim;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Member;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The JSON that carries the daemon's state to {@code ha plan}. */
class PlanInputTest {
  private static PlanInput input() {
    Policy policy = DefaultPolicy.POLICY;
    NodeName self = policy.self();
    GroupName group = new GroupName("web::<\"\u00e4\n");
    SortedMap<GroupName, Integer> named = new TreeMap<>(Map.of(group, 300));
    AdminSetting setting = AdminSetting.parse("standby bob on 7 alice root 9 1500").orElseThrow();
    ClusterSnapshot snapshot =
        new ClusterSnapshot(
            policy,
            List.of(
                new Member(
                    self, ClusterSnapshot.Presence.UP, true, new HealthPenalty(20, named), true)),
            List.of(new Claim(group, List.of(group), Optional.of(self), List.of(self), true)),
            List.of(setting),
            2,
            true,
            List.of("bob has no quorum"));
    var source = Configuration.Source.FILE;
    return new PlanInput(
        snapshot,
        new StartupSettings(
            self,
            policy.nodes(),
            new Configuration.Daemon(
                source,
                source,
                true,
                OptionalInt.of(5),
                Optional.empty(),
                Optional.of(new ListenAddress("[::1]:9694", InetAddress.ofLiteral("::1"), 9694))),
            new Configuration.Logging(
                Optional.of("daemon"),
                Optional.empty(),
                Optional.empty(),
                Optional.of(false),
                0,
                true)),
        true,
        true);
  }

  @Test
  void monitorOfAnOlderDaemonHasNoMethodAndOneWithAUrlKeepsIt() {
    String monitor =
        """
        "monitors":[{"group":{"text":"web"},"resource":[],"interval":"PT5S",\
        "timeout":"PT3S","fall":2,"rise":1,"restarts":1,"grace":"PT0S"%s}]\
        """;

    List<Monitor.Method> methods =
        Stream.of("", ",\"method\":\"URL\"")
            .map(it -> input().toJson().replace("\"monitors\":[]", monitor.formatted(it)))
            .map(it -> PlanInput.fromJson(it).orElseThrow().snapshot().policy())
            .map(it -> it.health().monitors().getFirst().method())
            .toList();

    assertEquals(List.of(Monitor.Method.STATUS, Monitor.Method.URL), methods);
  }

  @Test
  void inputSurvivesASingleLineJsonRoundTrip() {
    String json = input().toJson();

    assertEquals(1, json.lines().count());
    assertEquals(Optional.of(input()), PlanInput.fromJson(json));
  }

  @Test
  void theJsonOfAnotherVersionIsRejected() {
    String json = input().toJson();

    for (String other :
        List.of(
            "",
            "{}",
            "[",
            json.replace("\"pingsBalanced\":true,", ""),
            json.replace("\"watchdogOpen\"", "\"new\":1,\"watchdogOpen\""),
            json.replace("\"claims\"", "\"owners\""))) {
      assertEquals(Optional.empty(), PlanInput.fromJson(other), other);
    }
  }
}
