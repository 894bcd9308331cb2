package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.PingNodes;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Quorum;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Plays takeovers between engines that exist only in memory, so that the JVM has linked and
 * compiled that code before a real one. The cluster is small whatever the real one's size, and
 * shares no state with the daemon's engine.
 */
public final class TakeoverRehearsal {
  /** With a longer deadtime, the few milliseconds that a rehearsal saves do not matter. */
  private static final Duration DEADTIME_MAX = Duration.ofSeconds(1);

  /** More than the calls after which the daemon's JVM compiles a method. */
  private static final int ROUNDS = 32;

  /** A takeover needs far fewer steps; the round is abandoned after this many. */
  private static final int STEPS_MAX = 5_000;

  private static final List<NodeName> NAMES =
      List.of(NodeName.of("owner"), NodeName.of("standby"), NodeName.of("voter"));
  private static final List<Resource> RESOURCES =
      List.of(Resource.parse("192.0.2.1/24/eth0"), Resource.parse("service"));

  private final List<RehearsalHost> hosts = new ArrayList<>();
  private Moment now = new Moment(0);
  private int steps;

  private TakeoverRehearsal(EngineConfig real) {
    List<NodeName> nodes = NAMES.subList(0, real.policy().nodes().size() > 2 ? 3 : 2);
    for (NodeName node : nodes) {
      hosts.add(new RehearsalHost(configOf(node, nodes, real), () -> now, this::broadcast));
    }
  }

  public static boolean isWorthwhile(Policy policy) {
    return policy.timing().deadtime().compareTo(DEADTIME_MAX) <= 0;
  }

  /** Blocks for up to a second or so; returns whether the standby took over in every round. */
  public static boolean run(EngineConfig real) {
    for (int i = 0; i < ROUNDS; i++) {
      if (!new TakeoverRehearsal(real).playRound()) {
        return false;
      }
    }
    return true;
  }

  /** The keys are not the real ones, whose lock the event loop must not wait for. */
  private static EngineConfig configOf(NodeName self, List<NodeName> nodes, EngineConfig real) {
    GroupName name = new GroupName(RESOURCES.getFirst().text());
    return new EngineConfig(
        real.policy().toBuilder()
            .self(self)
            .nodes(nodes)
            .links(List.of(RehearsalHost.LINK))
            .groups(List.of(new Group(name, List.of(nodes.getFirst()), RESOURCES)))
            .limits(ScriptLimits.DEFAULT)
            .pings(PingNodes.NONE)
            .quorum(Quorum.OF_ALL)
            .tiebreaker(Tiebreaker.NONE)
            .health(HealthRules.NONE)
            .build(),
        real.addresses(),
        Keyring.of(1, List.of(Key.of(1, Method.SHA1, "rehearsal"))),
        real.encodingOptions(),
        new NodeUuid(1, nodes.indexOf(self)),
        real.placement());
  }

  private void broadcast(RehearsalHost sender, byte[] packet) {
    for (RehearsalHost host : hosts) {
      if (host != sender) {
        host.receive(packet);
      }
    }
  }

  private boolean playRound() {
    if (!runUntilStartedOn(hosts.getFirst())) {
      return false;
    }
    // The owner loses power.
    hosts.removeFirst();
    return runUntilStartedOn(hosts.getFirst());
  }

  private boolean runUntilStartedOn(RehearsalHost owner) {
    boolean busy = true;
    while (busy || !owner.runsAll(RESOURCES)) {
      if (!busy) {
        now = hosts.stream().map(RehearsalHost::wakeAt).reduce(Moment.NEVER, Moment::earlier);
      }
      if (++steps > STEPS_MAX || now.equals(Moment.NEVER)) {
        return false;
      }
      busy = false;
      for (RehearsalHost host : hosts) {
        busy |= host.processNextEvent();
      }
    }
    return true;
  }
}
