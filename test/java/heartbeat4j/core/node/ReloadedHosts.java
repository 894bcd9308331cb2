package heartbeat4j.core.node;

import static heartbeat4j.core.Fixture.ETH0;
import static heartbeat4j.core.Fixture.LIMITS;
import static heartbeat4j.core.Fixture.TIMING;

import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.Notice;
import heartbeat4j.core.membership.PreviousGeneration;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.ConfigDigest;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.FenceRules;
import heartbeat4j.core.policy.FlapLimit;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.HealthRules;
import heartbeat4j.core.policy.PingNodes;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.Quorum;
import heartbeat4j.core.policy.Tiebreaker;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.ResourceKey;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.RequestId;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Hosts that each have a haresources of their own, change it and read it again, in simulated time.
 * Whenever a script starts something that runs on another host, that is an error.
 */
final class ReloadedHosts {
    private record Due(long at, long number, Runnable what) {}

    private final PriorityQueue<Due> agenda =
            new PriorityQueue<>(
                    (a, b) ->
                            a.at != b.at
                                    ? Long.compare(a.at, b.at)
                                    : Long.compare(a.number, b.number));
    private final Map<NodeName, Host> hosts = new LinkedHashMap<>();
    private final List<String> story = new ArrayList<>();
    private final Random random;
    private final Failback failback;
    private final Optional<GroupMoves> moves;
    private long now = 1_000_000_000_000L;
    private long numbers;

    ReloadedHosts(
            long seed,
            Failback failback,
            Optional<GroupMoves> moves,
            List<String> names,
            String... lines) {
        this.moves = moves;
        this.random = new Random(seed);
        this.failback = failback;
        names.forEach(name -> hosts.put(NodeName.of(name), new Host(NodeName.of(name), lines)));
        hosts.values().forEach(host -> host.begin(PreviousGeneration.NONE));
    }

    Host host(String name) {
        return hosts.get(NodeName.of(name));
    }

    List<Host> hosts() {
        return List.copyOf(hosts.values());
    }

    /** What was said and done, for people. */
    String story() {
        return String.join("\n", story);
    }

    /** What scripts have done since the last time this was asked, without status. */
    List<String> scripts() {
        List<String> all = story.stream().filter(line -> line.contains(" runs ")).toList();
        story.clear();
        return all.stream().map(line -> line.replaceFirst(".* runs ", "")).toList();
    }

    void run(int seconds) {
        long end = now + Duration.ofSeconds(seconds).toNanos();
        while (!agenda.isEmpty() && agenda.peek().at() <= end) {
            Due next = agenda.poll();
            now = next.at();
            next.what().run();
        }
        now = end;
    }

    /** Where each resource runs, by what it is. */
    Map<String, String> places() {
        Map<String, String> places = new TreeMap<>();
        for (Host host : hosts.values()) {
            host.running.forEach(
                    (what, place) -> places.merge(what, host + place, (a, b) -> a + " " + b));
        }
        return places;
    }

    private void in(long nanos, Runnable what) {
        agenda.add(new Due(now + nanos, ++numbers, what));
    }

    private long millis(int least, int most) {
        return Duration.ofMillis(random.nextInt(least, most)).toNanos();
    }

    private void tell(Host host, String what) {
        story.add("%8.2f %s %s".formatted((now - 1e12) / 1e9, host, what));
    }

    /** A machine, its daemon and what runs there. */
    final class Host {
        private final NodeName name;
        private final Map<String, String> running = new TreeMap<>();
        private final Map<GroupName, Group> marks = new TreeMap<>();
        private final Map<Long, Message> sent = new TreeMap<>();
        private List<Group> groups;
        private Optional<Node> node = Optional.empty();
        private boolean mute;
        private long life;
        private long wakePlanned;

        private Host(NodeName name, String... lines) {
            this.name = name;
            this.groups = parse(lines);
        }

        /** Its heartbeats say nothing of its files, as those of an older program. */
        void mute() {
            mute = true;
        }

        /** Its haresources is another from now on; the daemon has not read it yet. */
        void write(String... lines) {
            groups = parse(lines);
            tell(this, "has the file " + String.join(" | ", lines));
        }

        void reload() {
            tell(this, "reads it");
            step(new Event.PolicyChanged(policy()));
        }

        void reload(String... lines) {
            write(lines);
            reload();
        }

        /** Its daemon leaves everything running to the next one, if it is allowed to. */
        void restart() {
            step(new Event.RestartRequested(new RequestId(1), 30));
        }

        void order(Event.OperatorCommand order) {
            step(new Event.CommandReceived(new RequestId(1), order));
        }

        boolean lives() {
            return node.isPresent();
        }

        private void begin(PreviousGeneration former) {
            life = ++numbers;
            tell(this, "starts with " + marks.values().stream().map(Group::line).toList());
            sent.clear();
            node =
                    Optional.of(
                            new Node(
                                    new Moment(now),
                                    policy(),
                                    new NodeUuid(name.text().length(), name.text().charAt(0)),
                                    new Generation(life),
                                    List.copyOf(marks.values()),
                                    former));
            step(new Event.TimePassed());
        }

        private Policy policy() {
            return new Policy(
                    name,
                    List.copyOf(hosts.keySet()),
                    List.of(ETH0),
                    groups,
                    TIMING,
                    failback,
                    LIMITS,
                    1,
                    PingNodes.NONE,
                    Quorum.OF_ALL,
                    FenceRules.NONE,
                    new AddressLease.Off(),
                    FlapLimit.OFF,
                    Tiebreaker.NONE,
                    HealthRules.NONE,
                    false,
                    moves.orElseGet(() -> GroupMoves.defaultFor(hosts.size(), groups)));
        }

        private void step(Event event) {
            if (node.isEmpty()) {
                return;
            }
            node.get().step(new Moment(now), event).forEach(this::perform);
            if (node.isPresent() && !node.get().wakeAt().equals(Moment.NEVER)) {
                long at = Math.max(now, node.get().wakeAt().nanos());
                if (at != wakePlanned) {
                    wakePlanned = at;
                    long ours = life;
                    in(at - now, () -> wake(ours, at));
                }
            }
        }

        private void wake(long ours, long at) {
            if (ours == life && at == wakePlanned) {
                wakePlanned = 0;
                step(new Event.TimePassed());
            }
        }

        private void perform(Action action) {
            switch (action) {
                case Action.Send(Message message) -> {
                    sent.put(message.header().sequence(), message);
                    send(message);
                }
                case Action.Resend(long sequence) -> send(sent.get(sequence));
                case Action.RunScript job -> run(job);
                case Action.GroupHeld(Group line) -> marks.put(line.name(), line);
                case Action.GroupReleased(GroupName group) -> marks.remove(group);
                case Action.Announce(Notice notice) -> tell(this, "says " + notice.line());
                case Action.LeaveRunning _ -> {
                    tell(this, "leaves all running");
                    node = Optional.empty();
                    life = ++numbers;
                    in(millis(500, 3000), () -> begin(PreviousGeneration.NONE));
                }
                case Action.Rejoin(boolean joined, String why) -> {
                    tell(this, "begins anew: " + why);
                    PreviousGeneration former = node.orElseThrow().remember(joined);
                    node = Optional.empty();
                    life = ++numbers;
                    in(1, () -> begin(former));
                }
                default -> {}
            }
        }

        private void send(Message message) {
            Message said = mute ? muted(message) : message;
            for (Host other : hosts.values()) {
                if (other != this) {
                    in(millis(1, 40), () -> other.step(new Event.MessageArrived(said, ETH0)));
                }
            }
        }

        private static Message muted(Message message) {
            return message.body() instanceof Body.Status status
                    ? new Message(
                            message.header(), status.withFiles(ConfigDigest.NONE), message.extra())
                    : message;
        }

        private void run(Action.RunScript job) {
            ResourceKey key = job.resource().key();
            long ours = life;
            if (job.verb() != Verb.STATUS) {
                tell(this, "runs " + name + " " + job.verb().word() + " " + job.resource());
            }
            if (job.verb() == Verb.START) {
                start(key);
            }
            in(millis(20, 700), () -> end(job, key, ours));
        }

        private void start(ResourceKey key) {
            for (Host other : hosts.values()) {
                if (other != this && other.running.containsKey(key.what())) {
                    throw new AssertionError(
                            "%s starts %s, which runs on %s%n%s"
                                    .formatted(name, key.what(), other, story()));
                }
            }
            if (running.getOrDefault(key.what(), key.place()).equals(key.place())) {
                running.put(key.what(), key.place());
            } else {
                throw new AssertionError(
                        "%s has %s at two places%n%s".formatted(name, key.what(), story()));
            }
        }

        private void end(Action.RunScript job, ResourceKey key, long ours) {
            if (job.verb() == Verb.STOP) {
                running.remove(key.what(), key.place());
            }
            boolean runs = key.place().equals(running.get(key.what()));
            String said = job.verb() == Verb.STATUS ? runs ? "running" : "stopped" : "";
            if (ours == life) {
                step(new Event.ScriptFinished(job.job(), new ScriptResult(0, false, said, "")));
            }
        }

        @Override
        public String toString() {
            return name.text();
        }
    }

    private static List<Group> parse(String... lines) {
        return java.util.Arrays.stream(lines)
                .map(line -> Group.parse(new GroupName(line.split(" ")[1]), line).orElseThrow())
                .collect(Collectors.toList());
    }
}
