package heartbeat4j.daemon.control.status;

import heartbeat4j.protocol.assessment.StatusDocuments;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.NotifyStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.VipStatus;
import heartbeat4j.protocol.observer.Observation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Two nodes and a ping node, as primary sees them when all is well. */
public final class StatusFixture {
  private static final Moment NOW = new Moment(Duration.ofMinutes(30).toNanos());
  private static final NodeName PRIMARY = NodeName.of("primary");
  private static final NodeName SECONDARY = NodeName.of("secondary");

  private StatusFixture() {}

  public static StatusDocument healthy() {
    return document("active", "up", Holdings.LOCAL, Holdings.LOCAL, true);
  }

  public static StatusDocument peerDead() {
    return document("dead", "dead", Holdings.ALL, Holdings.NONE, true);
  }

  public static StatusDocument handOver() {
    return document("active", "up", Holdings.LOCAL, Holdings.LOCAL, false);
  }

  /** What an observer on a third host saw. */
  public static StatusDocument observed(List<String> differences) {
    Observation seen =
        new Observation(
            Failback.OFF,
            "no hand-over",
            List.of(
                node(PRIMARY, false, "active", "up", Holdings.NONE),
                StatusDocument.Node.of(
                    SECONDARY,
                    Status.Kind.NORMAL,
                    "active",
                    new Generation(7),
                    OptionalLong.of(420),
                    Optional.empty(),
                    List.of(new StatusDocument.Link("eth0", true)))),
            List.of(
                new Observation.GroupView(
                    new GroupName("192.0.2.10"), PRIMARY, Optional.of(PRIMARY), "nobody holds it"),
                new Observation.GroupView(
                    new GroupName("192.0.2.11"), SECONDARY, Optional.empty(), "nobody holds it")),
            List.of(
                new Status.Decision(
                    new Moment(Duration.ofMinutes(29).toNanos()),
                    "node secondary: is dead",
                    "it was silent",
                    Optional.empty())),
            differences);
    var daemon =
        StatusDocuments.DaemonState.passive(
            "5.0.0 (heartbeat4j)", 4711, new TreeMap<>(), new TreeMap<>());
    return StatusDocuments.of("third", seen, NOW, daemon);
  }

  private static final Status.Fence FENCE =
      new Status.Fence(SECONDARY, "null", 3, "no answer", Optional.of(Duration.ofMillis(7300)), "");

  private static final List<HealthCheckStatus> CHECKS =
      List.of(
          HealthCheckStatus.of(
              new Check(new CheckName("web"), 3, 2, OptionalInt.empty(), List.of()),
              Optional.of(true),
              Optional.of(Duration.ofMinutes(5)),
              1,
              "exit code 1: refused",
              Optional.of(Duration.ofMillis(400))),
          HealthCheckStatus.of(
              new Check(
                  new CheckName("eth1"),
                  1,
                  1,
                  OptionalInt.of(20),
                  List.of(new GroupName("192.0.2.11"))),
              Optional.empty(),
              Optional.empty(),
              0,
              "",
              Optional.empty()));

  private static StatusDocument document(
      String peer, String link, Holdings mine, Holdings theirs, boolean settled) {
    return document(peer, link, mine, theirs, settled, AdminView.NONE);
  }

  /** Both nodes are well and own their groups. */
  public static StatusDocument with(AdminView admin) {
    return document("active", "up", Holdings.LOCAL, Holdings.LOCAL, true, admin);
  }

  private static StatusDocument document(
      String peer, String link, Holdings mine, Holdings theirs, boolean settled, AdminView admin) {
    Status status =
        new Status(
            PRIMARY,
            "active",
            settled ? "stable" : "standby",
            settled,
            mine,
            Failback.ON,
            new Generation(7),
            List.of(
                node(PRIMARY, true, "active", "up", mine),
                node(SECONDARY, false, peer, link, theirs),
                pingNode()),
            List.of(
                group("192.0.2.10", PRIMARY, true),
                group("192.0.2.11", SECONDARY, mine.includesForeign())),
            "1 of 1 ping nodes answer here; secondary reaches 1",
            Optional.empty(),
            peer.equals("dead") ? List.of(FENCE) : List.of(),
            List.of(
                new Status.Overlap(
                    "this node stands still", Optional.of(Duration.ZERO), "they go by themselves"),
                new Status.Overlap("all links are cut", Optional.empty(), "neither node can know")),
            new Status.Condition(
                2,
                "own health 2 of 4: loop 1.3 s late 20 s ago",
                "1 of 2 tie-breakers answer here, 1 needed",
                List.of("Group 192.0.2.11 is not taken yet: it may run in 4.8 s"),
                List.of("Group 192.0.2.11 is not taken yet: it may run"),
                new TreeMap<>(),
                List.of(),
                List.of()),
            CHECKS,
            admin,
            List.of(
                new Status.Decision(
                    new Moment(Duration.ofMinutes(29).toNanos()),
                    "take over 192.0.2.10",
                    "this node is preferred",
                    Optional.empty())));
    return StatusDocuments.of(status, NOW, daemonState(), (_, _) -> OptionalLong.empty());
  }

  private static StatusDocument.Node node(
      NodeName name, boolean self, String state, String link, Holdings holdings) {
    return new StatusDocument.Node(
        name.text(),
        OpenEnum.of(Status.Kind.NORMAL),
        self,
        OpenEnum.parse(NodeStatus.values(), state),
        7,
        self ? OptionalLong.empty() : OptionalLong.of(420),
        Optional.of(OpenEnum.of(holdings)),
        List.of(new StatusDocument.Link("eth0", link.equals("up"))),
        Optional.empty(),
        false,
        false);
  }

  private static StatusDocument.Node pingNode() {
    return StatusDocument.Node.of(
        NodeName.of("198.51.100.254"),
        Status.Kind.PING,
        "ping",
        Generation.UNKNOWN,
        OptionalLong.of(900),
        Optional.empty(),
        List.of(new StatusDocument.Link("198.51.100.254", true)));
  }

  private static Status.GroupView group(String name, NodeName preferred, boolean runs) {
    return new Status.GroupView(
        new GroupName(name),
        preferred,
        runs,
        runs ? Status.GroupState.RUNNING : Status.GroupState.STOPPED,
        runs ? "this node owns it" : "the peer owns it",
        Optional.empty(),
        Optional.of(
            runs && !preferred.equals(PRIMARY)
                ? new Status.Wanted(PRIMARY, "secondary is dead")
                : new Status.Wanted(preferred, "it is its own node, and alive")),
        List.of(StatusDocument.ResourceView.of(name, "status: OK", Optional.empty(), false)));
  }

  private static StatusDocuments.DaemonState daemonState() {
    return new StatusDocuments.DaemonState(
        "5.0.0 (heartbeat4j)",
        4711,
        new TreeMap<>(Map.of("deadtime", "6", "keepalive", "1000ms", "udpport", "694")),
        List.of(
            new StatusDocument.Counters(
                "eth0", new TreeMap<>(Map.of("sent", 12L, "received", 11L)))),
        List.of(
            StatusDocument.Helper.healthy(
                "respawn hacluster /usr/lib/monitor", HelperStatus.RUNS, "pid 812")),
        Optional.empty(),
        List.of(
            new StatusDocument.Address(
                "192.0.2.10",
                "192.0.2.10",
                "eth0",
                OpenEnum.of(VipStatus.CONFIRMED),
                "announced 3x, confirmed by 192.0.2.254 after 4 ms",
                false,
                Optional.of(new StatusDocument.Lease(OptionalInt.of(3), Optional.of(400L), 1)))),
        _ -> false,
        name -> name.text().equals("web") ? OptionalLong.of(1600) : OptionalLong.empty(),
        List.of(
            new NotifyStatus(
                "192.0.2.10",
                "MASTER",
                "/etc/tell all",
                "exit code 0",
                false,
                OptionalLong.of(3000))),
        new TreeMap<>(Map.of("wrong signature", 3L)),
        new TreeMap<>(Map.of("duplicate", 5L)),
        Optional.empty());
  }
}
