package heartbeat4j.protocol.model;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.FenceRules;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Two nodes, alice (the one under test) and bob, with one group each. */
public final class Fixture {
  public static final NodeName ALICE = NodeName.of("alice");
  public static final NodeName BOB = NodeName.of("bob");
  public static final NodeName CAROL = NodeName.of("carol");
  public static final LinkName ETH0 = new LinkName("eth0");
  public static final LinkName ETH1 = new LinkName("eth1");
  public static final GroupName WEB = new GroupName("ip");
  public static final GroupName MAIL = new GroupName("mail");
  public static final Generation OUR_GENERATION = new Generation(100);
  public static final Generation THEIR_GENERATION = new Generation(200);
  public static final NodeUuid OUR_UUID = new NodeUuid(1, 1);
  public static final NodeUuid THEIR_UUID = new NodeUuid(2, 2);
  public static final Moment START = new Moment(1_000_000_000_000L);
  public static final Timing TIMING =
      new Timing(seconds(1), millis(2500), seconds(5), seconds(10), millis(250));
  public static final ScriptLimits LIMITS =
      new ScriptLimits(seconds(20), seconds(20), seconds(5), 2, seconds(1));

  public static final List<Group> GROUPS = List.of(group(ALICE, "ip", "web"), group(BOB, "mail"));

  private Fixture() {}

  public static Duration seconds(long seconds) {
    return Duration.ofSeconds(seconds);
  }

  public static Duration millis(long millis) {
    return Duration.ofMillis(millis);
  }

  public static Moment after(Duration duration) {
    return START.plus(duration);
  }

  public static Group group(NodeName preferred, String... resources) {
    return new Group(
        new GroupName(resources[0]),
        preferred,
        Arrays.stream(resources).map(Resource::parse).toList());
  }

  public static Policy policy(Failback failback) {
    return policy(failback, new AddressLease.Off());
  }

  public static Policy policy(Failback failback, AddressLease lease) {
    return policy(List.of(ALICE, BOB), GROUPS, failback, lease, FenceRules.NONE);
  }

  /** Returns alice's policy for a cluster of alice, bob and carol. */
  public static Policy threeNodePolicy(List<Group> groups) {
    return policy(
        List.of(ALICE, BOB, CAROL), groups, Failback.ON, new AddressLease.Off(), FenceRules.NONE);
  }

  public static Policy policy(
      List<NodeName> nodes,
      List<Group> groups,
      Failback failback,
      AddressLease lease,
      FenceRules fencing) {
    return Policy.builder(ALICE, nodes, TIMING)
        .links(List.of(ETH0, ETH1))
        .groups(groups)
        .failback(failback)
        .limits(LIMITS)
        .fencing(fencing)
        .lease(lease)
        .build();
  }

  public static Message fromBob(Generation generation, long sequence, Body body) {
    return new Message(header(BOB, generation, sequence, Optional.empty()), body, List.of());
  }

  public static Message.Header header(
      NodeName source, Generation generation, long sequence, Optional<NodeName> to) {
    return new Message.Header(
        source, THEIR_UUID, sequence, generation, 1, "", 3, to, NodeUuid.UNKNOWN);
  }

  public static Body.Status status(String state) {
    return status(state, Optional.empty());
  }

  public static Body.Status status(String state, Optional<Body.Claim> claim) {
    return new Body.Status(state, OptionalLong.of(5000), true, claim);
  }

  public static List<Body> sentBodies(List<Action> actions) {
    return actions.stream()
        .filter(Action.Send.class::isInstance)
        .map(action -> ((Action.Send) action).message().body())
        .toList();
  }

  public static List<String> logLines(List<Action> actions) {
    return actions.stream()
        .filter(Action.Announce.class::isInstance)
        .map(action -> ((Action.Announce) action).notice().line())
        .toList();
  }

  /** Returns the event for a script that exits with 0; a status call prints "stopped". */
  public static Event.ScriptFinished scriptSucceeded(Action.RunScript job) {
    String output = job.verb() == Verb.STATUS ? "stopped" : "";
    return new Event.ScriptFinished(job.job(), new ScriptResult(0, false, output, ""));
  }

  public static List<Action.RunScript> scriptRuns(List<Action> actions) {
    return actions.stream()
        .filter(Action.RunScript.class::isInstance)
        .map(Action.RunScript.class::cast)
        .toList();
  }
}
