package heartbeat4j.core.groups;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The members of one group that may run here, as they were written when they were started, beside
 * the line of haresources that is wanted now. What is the same in both is not touched.
 *
 * <pre>
 * here:   a b c      surplus: b, stopped first     missing: d, started then
 * wanted: a d c      here from then on: a d c
 * </pre>
 */
final class GroupLine {
    private Group here;
    private Group wanted;
    private List<Resource> added = List.of();
    private boolean changed;

    /** Members of {@link #here} whose start failed or was held back while the rest runs on. */
    private final Set<Resource> unstarted = new LinkedHashSet<>();

    /** Running resources may have lost an address, and with it their routes. */
    private boolean addressRemoved;

    private Moment stopFrom = Moment.LONG_AGO;
    private Moment startFrom = Moment.LONG_AGO;

    GroupLine(Group line) {
        here = line;
        wanted = line;
    }

    /** What its scripts are run for. */
    Group here() {
        return here;
    }

    /** What haresources wants of it now. */
    Group wanted() {
        return wanted;
    }

    /**
     * The line has changed.
     *
     * @param free nothing of the group runs here, so that the new line counts at once
     */
    void want(Group line, boolean free) {
        if (!line.equals(wanted)) {
            stopFrom = Moment.LONG_AGO;
            startFrom = Moment.LONG_AGO;
        }
        wanted = line;
        if (free) {
            here = line;
            added = List.of();
            unstarted.clear();
        } else if (!here.order().equals(line.order())) {
            // The node to which it belongs may change while it runs.
            here = new Group(here.name(), line.order(), here.resources());
        }
        compare();
    }

    private void compare() {
        List<Resource> now = here.resources();
        List<Resource> then = wanted.resources();
        boolean same = now.equals(then) || now.size() == then.size();
        for (int i = 0; same && i < now.size(); i++) {
            same = now.get(i).same(then.get(i));
        }
        changed = !same || !unstarted.isEmpty();
    }

    static boolean names(Group line, Resource resource) {
        return line.resources().stream().anyMatch(resource::same);
    }

    /** Something is to be stopped or started now, and not only after a failure. */
    boolean pending() {
        return changed
                && ((stopFrom.equals(Moment.LONG_AGO) && !surplus().isEmpty())
                        || (startFrom.equals(Moment.LONG_AGO) && !missing().isEmpty()));
    }

    /** Places of what is to be stopped now, right to left. */
    List<Integer> toStop(Moment now) {
        return changed && now.reached(stopFrom) ? surplus() : List.of();
    }

    void stopAgain(Moment from) {
        stopFrom = from;
    }

    void startAgain(Moment from) {
        startFrom = from;
    }

    /** The next {@link #grow} starts it like a resource that was added. */
    void notStarted(Resource resource) {
        unstarted.add(resource);
        compare();
    }

    /** Leaves what was being added to the next {@link #grow}; returns false if nothing was. */
    boolean postpone() {
        boolean wasGrowing = growing();
        unstarted.addAll(added);
        added = List.of();
        compare();
        return wasGrowing;
    }

    /** The members that have been started, now or before. */
    List<Resource> started(List<Resource> before) {
        return unstarted.isEmpty()
                ? here.resources()
                : here.resources().stream()
                        .filter(it -> !unstarted.contains(it) || before.contains(it))
                        .toList();
    }

    /** It is a member, but may not have been started. */
    boolean unstarted(Resource resource) {
        return unstarted.contains(resource);
    }

    /** When a failed change is due again. */
    Moment wakeAt() {
        Moment stop = changed && !surplus().isEmpty() ? stopFrom : Moment.NEVER;
        return changed && !missing().isEmpty() ? Moment.earlier(stop, startFrom) : stop;
    }

    /** All places from the last one to that. */
    List<Integer> downTo(int at) {
        int last = here.resources().size() - 1;
        return IntStream.rangeClosed(at, last).mapToObj(i -> last - (i - at)).toList();
    }

    /** Places of its addresses, right to left. */
    List<Integer> addresses() {
        return downTo(0).stream().filter(i -> isAddress(here.resources().get(i))).toList();
    }

    /** Places of what runs here and is not wanted any more, right to left. */
    private List<Integer> surplus() {
        return downTo(0).stream().filter(i -> !names(wanted, here.resources().get(i))).toList();
    }

    private List<Resource> missing() {
        return Stream.concat(
                        wanted.resources().stream().filter(it -> !names(here, it)),
                        unstarted.stream().filter(it -> names(wanted, it)))
                .toList();
    }

    /**
     * Takes the wanted order, and what is missing with it; returns whether something is.
     *
     * @param unproven members that may never have been started: nothing is added on top of them
     */
    boolean grow(Moment now, List<Resource> unproven) {
        if (!changed || !now.reached(startFrom)) {
            return false;
        }
        List<Resource> missing = missing();
        added =
                missing.isEmpty()
                        ? missing
                        : Stream.concat(missing.stream(), unproven.stream()).toList();
        unstarted.removeAll(added);
        List<Resource> next = new ArrayList<>();
        for (Resource resource : wanted.resources()) {
            next.add(here.resources().stream().filter(resource::same).findFirst().orElse(resource));
        }
        // What could not be stopped stays known.
        here.resources().stream().filter(r -> !names(wanted, r)).forEach(next::add);
        here = new Group(here.name(), here.order(), next);
        compare();
        return growing();
    }

    /** Only what was added is looked at and started. */
    boolean growing() {
        return !added.isEmpty();
    }

    /** All of it is looked at, or has been started. */
    void whole() {
        addressRemoved = false;
        added = List.of();
    }

    /** The next place from there on that is to be looked at; the size when there is none. */
    int next(int from) {
        int at = from;
        while (at < here.resources().size() && unchanged(at) && !followsReplacedAddress(at)) {
            at++;
        }
        return at;
    }

    /** Resources are being added to the running group, and this is not one of them. */
    boolean unchanged(int at) {
        return growing() && !added.contains(here.resources().get(at));
    }

    private boolean followsReplacedAddress(int at) {
        return addressRemoved
                && !isAddress(here.resources().get(at))
                && here.resources().subList(0, at).stream()
                        .anyMatch(it -> added.contains(it) && isAddress(it));
    }

    private static boolean isAddress(Resource resource) {
        return AddressArgument.of(resource).isPresent();
    }

    /** Places of what was added, from there to the left. */
    List<Integer> addedDownFrom(int at) {
        return IntStream.rangeClosed(0, at)
                .map(i -> at - i)
                .filter(i -> added.contains(here.resources().get(i)))
                .boxed()
                .toList();
    }

    /**
     * These have stopped or belong to another group, and what else was added is not started;
     * returns false when nothing is left, and then knows the wanted line only.
     *
     * @param stuck what did not stop
     */
    boolean drop(List<Resource> gone, List<Resource> stuck) {
        List<Resource> rest = new ArrayList<>(here.resources());
        rest.removeAll(gone);
        addressRemoved |= gone.stream().anyMatch(GroupLine::isAddress);
        rest.removeIf(resource -> added.contains(resource) && !stuck.contains(resource));
        unstarted.addAll(added);
        unstarted.retainAll(rest);
        added = List.of();
        here = rest.isEmpty() ? wanted : new Group(here.name(), here.order(), rest);
        compare();
        return !rest.isEmpty();
    }

    /** A resource that runs here has come from another line; alone, or beside what runs. */
    void receive(Resource resource, List<NodeName> order, boolean alone) {
        List<Resource> all = new ArrayList<>(alone ? List.of() : here.resources());
        if (all.stream().noneMatch(resource::same)) {
            all.add(resource);
        }
        // A changed address in first position renames the group, and stops with the old one.
        addressRemoved = true;
        here = new Group(here.name(), alone ? order : here.order(), all);
        compare();
    }
}
