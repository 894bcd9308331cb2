package heartbeat4j.core.groups;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.CheckName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.policy.Check;
import heartbeat4j.core.policy.HealthRules;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Tracks the results of this node's health checks and derives its health for each group. */
public final class Checks {
    /** How long the first result of a check is awaited; after that it may never come. */
    private static final Duration ANSWER_MAX = Duration.ofMinutes(1);

    private final ResourceTable resources;
    private final Outbox outbox;
    private final Map<CheckName, Found> board = new LinkedHashMap<>();
    private List<Check> ordered = List.of();
    private List<Check> interfaces = List.of();
    private final Map<CheckName, Check> builtIn = new TreeMap<>();
    private Colocation colocation = Colocation.NONE;
    private List<GroupName> failedStarts = List.of();

    /** The state of one check; before its first result it carries no penalty. */
    private static final class Found {
        Check check;
        Optional<Boolean> good = Optional.empty();
        int row;
        String words = "";
        Moment at = Moment.NEVER;
        Moment since;

        Found(Check check, Moment since) {
            this.check = check;
            this.since = since;
        }

        boolean bad() {
            return good.equals(Optional.of(false));
        }

        boolean badFor(GroupName group) {
            return bad() && check.concerns(group);
        }
    }

    public Checks(Moment now, HealthRules rules, ResourceTable resources, Outbox outbox) {
        this.resources = resources;
        this.outbox = outbox;
        setRules(now, rules);
    }

    /** Applies a reload; a check that keeps its name keeps its state. */
    public void setRules(Moment now, HealthRules rules) {
        ordered = rules.checks();
        arrange(now);
    }

    /** Sets the implicit interface checks; a check of the same name in ha.cf overrides one. */
    public void watch(Moment now, Event.AddressInterfaces known) {
        interfaces = known.checks();
        arrange(now);
    }

    /** Adds a failing built-in check, or removes one that has recovered. */
    public void builtIn(Moment now, Event.BuiltInCheck result) {
        CheckName name = result.check().name();
        builtIn.put(name, result.check());
        arrange(now);
        answered(now, new Event.CheckAnswered(name, result.good(), result.reason()));
        if (result.good()) {
            builtIn.remove(name);
            arrange(now);
        }
    }

    private void arrange(Moment now) {
        Map<CheckName, Found> before = new TreeMap<>(board);
        board.clear();
        for (Check check :
                Stream.of(ordered, interfaces, builtIn.values())
                        .flatMap(Collection::stream)
                        .toList()) {
            if (!board.containsKey(check.name())) {
                Found found = before.getOrDefault(check.name(), new Found(check, now));
                found.check = check;
                board.put(check.name(), found);
            }
        }
    }

    /** Records a result. The first sets the state; later changes need fall or rise in a row. */
    public void answered(Moment now, Event.CheckAnswered answer) {
        Found found = board.get(answer.name());
        if (found == null) {
            // A reload removed the check while it was running.
            return;
        }
        found.words = answer.words();
        found.at = now;
        if (found.good.equals(Optional.of(answer.good()))) {
            found.row = 0;
            return;
        }
        found.row++;
        int needed = answer.good() ? found.check.rise() : found.check.fall();
        boolean first = found.good.isEmpty();
        if (first || found.row >= needed) {
            tell(found, answer, first);
            found.good = Optional.of(answer.good());
            found.since = now;
            found.row = 0;
        }
    }

    private void tell(Found found, Event.CheckAnswered answer, boolean first) {
        if (first && answer.good()) {
            return;
        }
        String times =
                first ? "on its first run" : found.row == 1 ? "" : found.row + " times in a row";
        outbox.decide(
                answer.good() ? INFO : WARN,
                "Health check %s %s"
                        .formatted(answer.name(), answer.good() ? "has recovered" : "is failing"),
                answer.words().isEmpty() || times.isEmpty()
                        ? answer.words() + times
                        : answer.words() + ", " + times);
    }

    /**
     * Whether a check has no result yet, or has begun to fail. One node notices a cluster-wide
     * fault slightly before the others, so no group is moved to a node that is still undecided.
     */
    public boolean undecided(Moment now) {
        for (Found found : board.values()) {
            boolean due = found.good.isEmpty() && !now.reached(found.since.plus(ANSWER_MAX));
            if (due || (found.good.equals(Optional.of(true)) && found.row > 0)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the group has virtual IPs and the checks of all their interfaces fail. */
    boolean unreachable(GroupName group) {
        List<Check> its = interfaces.stream().filter(check -> check.concerns(group)).toList();
        return !its.isEmpty() && its.stream().allMatch(check -> board.get(check.name()).bad());
    }

    /** Sets which groups fail over together. */
    public void colocate(Policy policy) {
        colocation = Colocation.of(policy);
    }

    /** Sets the groups that were recently left to other nodes because they did not start here. */
    public void setFailedStarts(List<GroupName> groups) {
        failedStarts = groups;
    }

    /** Maps the groups that leave this node together to the one whose failure is the cause. */
    private Map<GroupName, GroupName> colocatedFailures(Set<GroupName> ailing) {
        List<GroupName> failed = new ArrayList<>(ailing);
        failed.addAll(failedStarts);
        for (Check link : interfaces) {
            Found found = board.get(link.name());
            // With a track_interface line the operator has chosen the groups and the weight.
            if (found.bad() && !ordered.contains(found.check)) {
                failed.addAll(link.groups());
            }
        }
        return colocation.affectedBy(failed);
    }

    /** This node's penalty from the checks and monitors that are failing now. */
    public HealthPenalty points() {
        Set<GroupName> unfit = new TreeSet<>(resources.ailing().keySet());
        unfit.addAll(colocatedFailures(unfit).keySet());
        return points(unfit);
    }

    private HealthPenalty points(Set<GroupName> unfit) {
        TreeSet<GroupName> apart = new TreeSet<>(unfit);
        int others = 0;
        for (Found found : board.values()) {
            if (found.bad()) {
                apart.addAll(found.check.groups());
                others = found.check.groups().isEmpty() ? with(others, found.check) : others;
            }
        }
        if (others == 0 && apart.isEmpty()) {
            return HealthPenalty.NONE;
        }
        TreeMap<GroupName, Integer> named = new TreeMap<>();
        for (GroupName group : apart) {
            int points = unfit.contains(group) ? HealthPenalty.UNFIT : ofChecks(group);
            if (points > others && named.size() < HealthPenalty.NAMED_MAX) {
                named.put(group, points);
            }
        }
        return new HealthPenalty(others, named);
    }

    private int ofChecks(GroupName group) {
        int points = 0;
        for (Found found : board.values()) {
            points = found.badFor(group) ? with(points, found.check) : points;
        }
        return points;
    }

    private static int with(int points, Check check) {
        return check.weight().isEmpty()
                ? HealthPenalty.UNFIT
                : HealthPenalty.sum(points, check.weight().getAsInt());
    }

    /** For each group, why this node is currently unhealthy for it, as a clause. */
    public Function<GroupName, Optional<String>> unfit() {
        HealthPenalty now = points(resources.ailing().keySet());
        return group ->
                now.of(group) == HealthPenalty.UNFIT
                        ? Optional.of(against(group))
                        : Optional.empty();
    }

    /** The failures that count against this node for a group, as a clause; empty if none. */
    public String against(GroupName group) {
        List<String> reasons = new ArrayList<>();
        for (Found found : board.values()) {
            if (found.badFor(group)) {
                reasons.add("health check %s is failing".formatted(found.check.name()));
            }
        }
        resources.ailing(group).ifPresent(reasons::add);
        if (reasons.isEmpty() && colocation.includes(group)) {
            GroupName cause = colocatedFailures(resources.ailing().keySet()).get(group);
            if (cause != null) {
                reasons.add("group %s has failed here".formatted(cause));
            }
        }
        return String.join(", ", reasons);
    }

    public List<Status.CheckView> views(Moment now) {
        return board.values().stream().map(found -> view(now, found)).toList();
    }

    private static Status.CheckView view(Moment now, Found found) {
        return new Status.CheckView(
                found.check,
                found.good,
                found.good.map(_ -> now.since(found.since)),
                found.row,
                found.words,
                found.good.map(_ -> now.since(found.at)));
    }
}
