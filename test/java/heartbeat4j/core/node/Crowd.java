package heartbeat4j.core.node;

import static heartbeat4j.core.Fixture.ETH0;
import static heartbeat4j.core.Fixture.START;

import heartbeat4j.core.CheckName;
import heartbeat4j.core.Fixture;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.membership.PreviousGeneration;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Check;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.FenceRules;
import heartbeat4j.core.policy.FlapLimit;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.HealthRules;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.policy.PingNodes;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.Quorum;
import heartbeat4j.core.policy.Tiebreaker;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Whole nodes that hear each other at once, with as many groups as wanted and scripts that take no
 * time.
 */
final class Crowd {
    private static final CheckName DISK = new CheckName("disk");

    private final List<Side> sides = new ArrayList<>();
    private final int groups;
    private final int length;
    private Moment now = START;
    private int steps;

    /** A machine with its daemon. */
    private final class Side {
        private final NodeName name;
        private final Node node;
        private final Deque<Event> waiting = new ArrayDeque<>();
        private final TreeSet<String> running = new TreeSet<>();
        private boolean dead;

        Side(int number, Policy policy) {
            name = policy.self();
            node =
                    new Node(
                            now,
                            policy,
                            new NodeUuid(number, number),
                            new Generation(100),
                            List.of(),
                            PreviousGeneration.NONE);
        }

        void step(Event event) {
            steps++;
            for (Action action : node.step(now, event)) {
                if (action instanceof Action.Send(Message message)) {
                    tellOthers(message);
                } else if (action instanceof Action.RunScript run) {
                    waiting.add(new Event.ScriptFinished(run.job(), result(run)));
                }
            }
        }

        private void tellOthers(Message message) {
            for (Side other : sides) {
                boolean meant =
                        message.header().destination().filter(other.name::equals).isPresent();
                if (other != this && (meant || message.header().destination().isEmpty())) {
                    other.waiting.add(new Event.MessageArrived(message, ETH0));
                }
            }
        }

        private ScriptResult result(Action.RunScript run) {
            String resource = run.resource().text();
            switch (run.verb()) {
                case START -> running.add(resource);
                case STOP -> running.remove(resource);
                case STATUS -> {}
            }
            String output = running.contains(resource) ? "running" : "stopped";
            return new ScriptResult(0, false, output, "");
        }
    }

    /**
     * Nobody has begun yet; each node is the preferred one of as many groups as the others.
     *
     * @param length so many resources has each group
     */
    Crowd(int groups, int length, NodeName... nodes) {
        this.groups = groups;
        this.length = length;
        for (NodeName self : nodes) {
            sides.add(new Side(sides.size() + 1, policy(self, List.of(nodes))));
        }
    }

    private Policy policy(NodeName self, List<NodeName> nodes) {
        List<Group> lines =
                IntStream.range(0, groups)
                        .mapToObj(i -> Fixture.group(nodes.get(i % nodes.size()), line(i)))
                        .toList();
        List<Monitor> monitors = new ArrayList<>();
        for (Group line : lines) {
            monitors.add(
                    new Monitor(
                            line.name(),
                            Optional.empty(),
                            Duration.ofSeconds(60),
                            Duration.ofSeconds(5),
                            2,
                            1,
                            1));
        }
        Check disk = new Check(DISK, 1, 1, OptionalInt.empty(), List.of());
        return new Policy(
                self,
                nodes,
                List.of(ETH0),
                lines,
                Fixture.TIMING,
                Failback.ON,
                Fixture.LIMITS,
                1,
                PingNodes.NONE,
                Quorum.OF_ALL,
                FenceRules.NONE,
                new AddressLease.Off(),
                FlapLimit.OFF,
                Tiebreaker.NONE,
                new HealthRules(List.of(disk), monitors, Duration.ZERO, Optional.empty()),
                false,
                GroupMoves.ALONE);
    }

    private String[] line(int group) {
        return IntStream.range(0, length)
                .mapToObj(i -> "web::" + group + "-" + i)
                .toArray(String[]::new);
    }

    Crowd run(Duration time) {
        Moment end = now.plus(time);
        while (!end.equals(now)) {
            sides.forEach(this::work);
            if (sides.stream().allMatch(side -> side.dead || side.waiting.isEmpty())) {
                now = Moment.earlier(end, next());
            }
        }
        return this;
    }

    private void work(Side side) {
        while (!side.dead && !side.waiting.isEmpty()) {
            List<Event.ScriptFinished> ended = new ArrayList<>();
            while (side.waiting.peek() instanceof Event.ScriptFinished end) {
                ended.add(end);
                side.waiting.remove();
            }
            side.step(
                    ended.size() > 1
                            ? new Event.ScriptsFinished(ended)
                            : ended.isEmpty() ? side.waiting.remove() : ended.getFirst());
        }
        if (!side.dead && now.reached(side.node.wakeAt())) {
            side.step(new Event.TimePassed());
        }
    }

    private Moment next() {
        Moment next = Moment.NEVER;
        for (Side side : sides) {
            next = side.dead ? next : Moment.earlier(next, side.node.wakeAt());
        }
        return Moment.later(now, next);
    }

    /** Its machine loses its power. */
    Crowd kill(NodeName name) {
        side(name).dead = true;
        return this;
    }

    /** The check of that node, which concerns all groups, has an answer. */
    Crowd check(NodeName name, boolean good) {
        side(name).waiting.add(new Event.CheckFinished(DISK, good, "full"));
        return this;
    }

    private Side side(NodeName name) {
        return sides.stream().filter(side -> side.name.equals(name)).findFirst().orElseThrow();
    }

    /** So many resources run there. */
    int running(NodeName name) {
        return side(name).running.size();
    }

    /** Of all nodes so far. */
    int steps() {
        return steps;
    }
}
