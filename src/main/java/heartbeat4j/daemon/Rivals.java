package heartbeat4j.daemon;

import heartbeat4j.config.AddressRules;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Notice;
import heartbeat4j.host.AddressProbe;
import heartbeat4j.host.AddressResource;
import heartbeat4j.host.DuplicateDetection;
import heartbeat4j.host.RivalSearch;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Decides whether an address may be taken that another host may have: a member of the cluster is
 * waited for while it answers, for a stated time; a stranger's address is not taken, unless ha.cf
 * says so. Called on the event loop's thread.
 */
final class Rivals implements AutoCloseable {
    /**
     * So long at least a member is waited for that still answers for an address, and until its
     * lease is over for certain.
     */
    static final Duration WAIT = Duration.ofSeconds(2);

    /** The answers are to be there a little before they are needed. */
    private static final Duration MARGIN = Duration.ofMillis(20);

    /** Where a reload has just switched the questions off. */
    private static final Duration LAST_LOOK = Duration.ofMillis(200);

    /** Addresses of one group that are asked for at the same time; others wait. */
    private static final int THREADS_MAX = 32;

    private static final String TAKEN = "; it is taken (ha.cf: address_conflict take)";

    private final Site site;
    private final Members members;
    private final KnownInterfaces interfaces;
    private final ThreadPoolExecutor threads;
    private final RivalQuestions questions;
    private final Map<GroupName, Moment> waitedSince = new TreeMap<>();

    /** Groups whose start has failed, and waits for something to change about this address. */
    private final Map<GroupName, Obstacle> obstacles = new TreeMap<>();

    /**
     * Why an address cannot be had now.
     *
     * @param rival another host has it; otherwise no interface is there for it
     */
    private record Obstacle(AddressResource address, boolean rival) {
        String over() {
            return rival
                    ? "nobody answers for its address %s any more".formatted(address)
                    : "there is an interface for its address " + address;
        }
    }

    /**
     * One start.
     *
     * @param leased the address is gone wherever no daemon refreshes it
     * @param then gets, on the loop's thread, why the address is not taken, or nothing
     */
    record Wish(
            GroupName group,
            AddressResource address,
            boolean leased,
            Consumer<Optional<String>> then) {}

    Rivals(Site site, Members members, KnownInterfaces interfaces) {
        this.site = site;
        this.members = members;
        this.interfaces = interfaces;
        this.threads =
                new ThreadPoolExecutor(
                        THREADS_MAX,
                        THREADS_MAX,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("address question").factory());
        threads.allowCoreThreadTimeOut(true);
        this.questions = new RivalQuestions(site, members, threads);
    }

    /** For what may wait for the network. */
    Executor threads() {
        return threads;
    }

    /** A start of the group begins: what its last one has failed for counts no more. */
    void begin(GroupName group) {
        obstacles.remove(group);
    }

    /**
     * Asks for all addresses of a group at once, as each would be asked for in its turn.
     *
     * @param wishes of one group, which starts them together
     * @param others of the group, which will be started next
     */
    void ask(List<Wish> wishes, List<AddressResource> others) {
        List<Wish> placed = new ArrayList<>();
        for (Wish wish : wishes) {
            Optional<String> down = interfaces.setDown(wish.address());
            if (down.isPresent()) {
                String what = "address %s has no place here: %s; it is added when that has changed";
                leave(wish, false, what.formatted(wish.address(), down.get()));
            } else {
                placed.add(wish);
            }
        }
        if (rules().probe().isEmpty()) {
            placed.forEach(wish -> wish.then().accept(Optional.empty()));
        } else if (!placed.isEmpty()) {
            questions.ask(placed.stream().map(Wish::address).toList(), others, time());
            placed.forEach(this::wait);
        }
    }

    /**
     * These may have to be started here at that moment: what the neighbours say is to be known by
     * then.
     */
    void foresee(List<AddressResource> addresses, Moment when) {
        if (rules().probe().isEmpty()) {
            return;
        }
        Moment now = site.now();
        Duration left = now.reached(when) ? Duration.ZERO : when.since(now);
        Duration pause = left.minus(time()).minus(MARGIN);
        if (pause.isPositive()) {
            at(now.plus(pause), () -> questions.askAhead(addresses, time()));
        } else {
            questions.askAhead(addresses, time());
        }
    }

    /** A node that lives gives them to this one. */
    void awaitHandOver(List<AddressResource> addresses) {
        questions.askBriefly(addresses);
    }

    private Duration time() {
        return rules().probe().orElse(LAST_LOOK);
    }

    private void wait(Wish wish) {
        questions.answer(wish.address(), time(), finding -> judge(wish, finding));
    }

    /** The group is not started here any more: another time others will be waited for anew. */
    void released(GroupName group) {
        waitedSince.remove(group);
    }

    private void judge(Wish wish, RivalSearch.Finding finding) {
        if (!finding.placed() && finding.answer() instanceof AddressProbe.Answer.Failed(var why)) {
            String what = "address %s has no place here: %s; it is added when there is one";
            leave(wish, false, what.formatted(wish.address(), why));
            return;
        }
        switch (finding.answer()) {
            case AddressProbe.Answer.Free _ -> wish.then().accept(Optional.empty());
            case AddressProbe.Answer.Failed(String reason) -> takeUnasked(wish, reason);
            case AddressProbe.Answer.Taken(var mac) -> judge(wish, mac.toString(), finding, false);
            case AddressProbe.Answer.Contested(var mac) ->
                    judge(wish, mac.toString(), finding, true);
        }
    }

    /** With each heartbeat: a network card may come late, or a rival give way. */
    void lookForPlaces() {
        obstacles.entrySet().stream()
                .filter(it -> interfaces.setDown(it.getValue().address()).isEmpty())
                .forEach(waiting -> look(waiting.getKey(), waiting.getValue()));
    }

    private void look(GroupName group, Obstacle obstacle) {
        Duration time = time();
        threads.execute(
                () -> {
                    if (gone(obstacle, time)) {
                        site.loop().post(engine -> found(engine, group, obstacle));
                    }
                });
    }

    private static boolean gone(Obstacle obstacle, Duration time) {
        return obstacle.rival()
                ? RivalSearch.find(obstacle.address(), time, Set.of()).answer()
                        instanceof AddressProbe.Answer.Free
                : RivalSearch.hasPlace(obstacle.address());
    }

    private void found(Engine engine, GroupName group, Obstacle obstacle) {
        if (obstacle.equals(obstacles.get(group))) {
            engine.obstacleGone(site.now(), group, obstacle.over());
        }
    }

    /** Then the addresses of dead members must have gone by themselves. */
    private void takeUnasked(Wish wish, String reason) {
        Moment now = site.now();
        Moment end = leaseEnd(site.configuration().others());
        boolean there = !now.reached(end);
        site.say(
                Notice.Level.INFO,
                "nobody could be asked who uses %s: %s%s"
                        .formatted(
                                wish.address(),
                                reason,
                                there ? "; a dead node's lease is waited for" : ""));
        if (there) {
            at(end, () -> goOn(wish, () -> wish.then().accept(Optional.empty())));
        } else {
            wish.then().accept(Optional.empty());
        }
    }

    private Moment leaseEnd(List<NodeName> nodes) {
        return members.leaseEnd(site.now(), nodes, deadtime());
    }

    private Duration deadtime() {
        return site.configuration().timing().deadtime();
    }

    /** On the loop's thread. */
    private void at(Moment when, Runnable what) {
        site.loop().later(when.since(site.now()), _ -> what.run());
    }

    private void judge(Wish wish, String mac, RivalSearch.Finding finding, boolean onlyAsks) {
        String on = finding.on();
        switch (suspect(mac, finding.host())) {
            case Members.Suspect.Known(NodeName node) -> member(wish, node, mac + ", " + node, on);
            case Members.Suspect.Possible(NodeName node) when !onlyAsks && !members.met(node) ->
                    unmet(wish, mac, node, on);
            case Members.Suspect.Possible(NodeName node) ->
                    member(wish, node, "%s, perhaps %s, which is dead,".formatted(mac, node), on);
            case Members.Suspect.Stranger() -> {
                if (onlyAsks && !over(wish, Moment.LONG_AGO)) {
                    again(
                            wish,
                            Moment.LONG_AGO,
                            "address %s is asked for by %s on %s too",
                            mac,
                            on);
                } else {
                    stranger(wish, mac, on);
                }
            }
        }
    }

    /** The addresses of a group are waited for together. */
    private boolean over(Wish wish, Moment leaseEnd) {
        Moment since = waitedSince.get(wish.group());
        return since != null && site.now().reached(Moment.later(since.plus(WAIT), leaseEnd));
    }

    private Members.Suspect suspect(String mac, Optional<InetAddress> host) {
        List<NodeName> others = site.configuration().others();
        return host.flatMap(source -> members.at(source, others))
                .<Members.Suspect>map(Members.Suspect.Known::new)
                .orElseGet(() -> members.suspect(site.now(), mac, others, deadtime()));
    }

    private void member(Wish wish, NodeName node, String who, String on) {
        Moment leaseEnd = leaseEnd(List.of(node));
        boolean leased = wish.leased() && !leaseEnd.equals(Moment.LONG_AGO);
        if (over(wish, leaseEnd) && leased && rules().conflict() != AddressRules.Conflict.TAKE) {
            leave(
                    wish,
                    "address %s is still used by %s on %s: its daemon lives, though it is not"
                            + " heard; it is not taken as long as that answers",
                    who,
                    on);
        } else if (over(wish, leaseEnd)) {
            Duration waited = site.now().since(waitedSince.get(wish.group()));
            site.say(
                    Notice.Level.WARN,
                    "address %s is taken although %s still answers for it on %s after %.1f s"
                            .formatted(wish.address(), who, on, waited.toMillis() / 1000.0));
            wish.then().accept(Optional.empty());
        } else {
            again(wish, leaseEnd, "address %s is still used by %s on %s", who, on);
        }
    }

    /**
     * This daemon has never heard that node, which may well live and serve behind a firewall: what
     * answers goes on.
     */
    private void unmet(Wish wish, String mac, NodeName node, String on) {
        if (rules().conflict() == AddressRules.Conflict.TAKE) {
            stranger(wish, mac, on);
            return;
        }
        leave(
                wish,
                "address %s is used by %s on %s; it is not taken as long as that answers",
                "%s, perhaps %s, which was never heard here,".formatted(mac, node),
                on);
    }

    /** The start fails, and is tried again when nobody answers. */
    private void leave(Wish wish, String text, String who, String on) {
        leave(wish, true, text.formatted(wish.address(), who, on));
    }

    private void leave(Wish wish, boolean rival, String why) {
        // Of several that cannot be had the first one: the others are asked for at the next start.
        obstacles.putIfAbsent(wish.group(), new Obstacle(wish.address(), rival));
        wish.then().accept(Optional.of(why));
    }

    private void again(Wish wish, Moment leaseEnd, String text, String who, String on) {
        Moment now = site.now();
        if (waitedSince.putIfAbsent(wish.group(), now) == null) {
            Moment end = Moment.later(now.plus(WAIT), leaseEnd);
            site.say(
                    Notice.Level.WARN,
                    text.formatted(wish.address(), who, on)
                            + "; it is waited for, at most %d s"
                                    .formatted(Math.ceilDiv(end.since(now).toMillis(), 1000)));
        }
        questions.askAgain(wish.address(), time(), time().dividedBy(2));
        questions.answer(wish.address(), time(), finding -> goOn(wish, () -> judge(wish, finding)));
    }

    /** After a wait: the node that was taken for dead may be back, and keep the group. */
    private void goOn(Wish wish, Runnable next) {
        String givenUp = "address %s is not taken: its group was given up meanwhile";
        site.loop()
                .later(
                        engine -> {
                            if (engine.wants(wish.group())) {
                                next.run();
                            } else {
                                wish.then().accept(Optional.of(givenUp.formatted(wish.address())));
                            }
                        });
    }

    private void stranger(Wish wish, String mac, String on) {
        String found = "address %s is used by %s on %s".formatted(wish.address(), mac, on);
        switch (rules().conflict()) {
            case TAKE -> {
                site.say(Notice.Level.WARN, found + TAKEN);
                wish.then().accept(Optional.empty());
            }
            case REFUSE -> wish.then().accept(Optional.of(found + "; it is not taken"));
        }
    }

    /**
     * After its script has added an IPv6 address: the kernel may have asked the neighbours too, and
     * what it found out counts as an answer to us.
     *
     * @param then gets, on the loop's thread, why the start has failed, or nothing
     */
    void added(AddressResource address, Consumer<Optional<String>> then) {
        boolean take = rules().conflict() == AddressRules.Conflict.TAKE;
        threads.execute(
                () -> {
                    Optional<String> refusal = refusal(address, take);
                    site.loop().post(_ -> then.accept(refusal));
                });
    }

    private Optional<String> refusal(AddressResource address, boolean take) {
        try {
            return switch (DuplicateDetection.await(address)) {
                case DuplicateDetection.Verdict.Used _ -> Optional.empty();
                case DuplicateDetection.Verdict.Open(String on) -> {
                    String what =
                            "address %s is not in use yet: the kernel still asks for it on %s";
                    site.say(Notice.Level.WARN, what.formatted(address, on));
                    yield Optional.empty();
                }
                case DuplicateDetection.Verdict.Duplicate(var place, String on) -> {
                    String found =
                            "another host uses %s, as the kernel found out on %s"
                                    .formatted(address, on);
                    if (!take) {
                        yield Optional.of(found + "; it is not taken");
                    }
                    site.say(Notice.Level.WARN, found + TAKEN);
                    yield DuplicateDetection.overrule(place);
                }
            };
        } catch (IOException | RuntimeException e) {
            site.say(Notice.Level.WARN, "whether %s is in use: %s".formatted(address, e));
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private AddressRules rules() {
        return site.configuration().addressRules();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
