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
 * The current and the wanted haresources line of one group. The current line lists the resources
 * that may run here, as written when they were started. Resources in both lines are not touched.
 *
 * <pre>
 * here:   a b c      surplus: b, stopped first     missing: d, started then
 * wanted: a d c      here from then on: a d c
 * </pre>
 */
final class GroupLine {
    private Group current;
    private Group wanted;
    private List<Resource> added = List.of();
    private boolean changed;

    /** Members of {@link #current} whose start failed or was held back while the rest runs on. */
    private final Set<Resource> unstarted = new LinkedHashSet<>();

    /** Running resources may have lost an address, and with it their routes. */
    private boolean addressRemoved;

    private Moment stopFrom = Moment.LONG_AGO;
    private Moment startFrom = Moment.LONG_AGO;

    GroupLine(Group line) {
        current = line;
        wanted = line;
    }

    /** The current line, for which the scripts are run. */
    Group current() {
        return current;
    }

    /** The line that haresources now specifies. */
    Group wanted() {
        return wanted;
    }

    /** Sets the wanted line while resources of the current one may run here. */
    void want(Group line) {
        recordWanted(line);
        if (!current.order().equals(line.order())) {
            // The group's nodes may change while it runs.
            current = new Group(current.name(), line.order(), current.resources());
        }
        compare();
    }

    /** Applies the line immediately; none of the group's resources runs here. */
    void replace(Group line) {
        recordWanted(line);
        current = line;
        added = List.of();
        unstarted.clear();
        compare();
    }

    private void recordWanted(Group line) {
        if (!line.equals(wanted)) {
            stopFrom = Moment.LONG_AGO;
            startFrom = Moment.LONG_AGO;
        }
        wanted = line;
    }

    private void compare() {
        List<Resource> now = current.resources();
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

    /** Whether a stop or start is pending, not counting retries after a failure. */
    boolean pending() {
        return changed
                && ((stopFrom.equals(Moment.LONG_AGO) && !surplus().isEmpty())
                        || (startFrom.equals(Moment.LONG_AGO) && !missing().isEmpty()));
    }

    /** The indexes of the resources to stop now, right to left. */
    List<Integer> toStop(Moment now) {
        return changed && now.reached(stopFrom) ? surplus() : List.of();
    }

    void stopAgain(Moment from) {
        stopFrom = from;
    }

    void startAgain(Moment from) {
        startFrom = from;
    }

    /** Makes the next {@link #grow} start the resource as if it had been added. */
    void notStarted(Resource resource) {
        unstarted.add(resource);
        compare();
    }

    /** Defers the current additions to the next {@link #grow}; returns false if there are none. */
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
                ? current.resources()
                : current.resources().stream()
                        .filter(it -> !unstarted.contains(it) || before.contains(it))
                        .toList();
    }

    /** Whether the resource is a member that may not have been started. */
    boolean unstarted(Resource resource) {
        return unstarted.contains(resource);
    }

    /** When a failed change is to be retried. */
    Moment wakeAt() {
        Moment stop = changed && !surplus().isEmpty() ? stopFrom : Moment.NEVER;
        return changed && !missing().isEmpty() ? Moment.earlier(stop, startFrom) : stop;
    }

    /** The indexes from the last resource down to the given one. */
    List<Integer> downTo(int at) {
        int last = current.resources().size() - 1;
        return IntStream.rangeClosed(at, last).mapToObj(i -> last - (i - at)).toList();
    }

    /** The indexes of the addresses, right to left. */
    List<Integer> addresses() {
        return downTo(0).stream().filter(i -> isAddress(current.resources().get(i))).toList();
    }

    /** The indexes of the resources that the wanted line no longer has, right to left. */
    private List<Integer> surplus() {
        return downTo(0).stream().filter(i -> !names(wanted, current.resources().get(i))).toList();
    }

    private List<Resource> missing() {
        return Stream.concat(
                        wanted.resources().stream().filter(it -> !names(current, it)),
                        unstarted.stream().filter(it -> names(wanted, it)))
                .toList();
    }

    /**
     * Adopts the wanted order and adds the missing resources; returns whether there are any.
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
            next.add(
                    current.resources().stream()
                            .filter(resource::same)
                            .findFirst()
                            .orElse(resource));
        }
        // A resource that failed to stop stays in the line.
        current.resources().stream().filter(r -> !names(wanted, r)).forEach(next::add);
        current = new Group(current.name(), current.order(), next);
        compare();
        return growing();
    }

    /** Whether resources are being added, so that only those are checked and started. */
    boolean growing() {
        return !added.isEmpty();
    }

    /** Ends the addition: later checks and starts cover the whole line. */
    void whole() {
        addressRemoved = false;
        added = List.of();
    }

    /** The next index to check, starting at the given one; the line's size if there is none. */
    int next(int from) {
        int at = from;
        while (at < current.resources().size() && unchanged(at) && !followsReplacedAddress(at)) {
            at++;
        }
        return at;
    }

    /** Resources are being added to the running group, and this is not one of them. */
    boolean unchanged(int at) {
        return growing() && !added.contains(current.resources().get(at));
    }

    private boolean followsReplacedAddress(int at) {
        return addressRemoved
                && !isAddress(current.resources().get(at))
                && current.resources().subList(0, at).stream()
                        .anyMatch(it -> added.contains(it) && isAddress(it));
    }

    private static boolean isAddress(Resource resource) {
        return AddressArgument.of(resource).isPresent();
    }

    /** The indexes of the added resources, from the given one leftwards. */
    List<Integer> addedDownFrom(int at) {
        return IntStream.rangeClosed(0, at)
                .map(i -> at - i)
                .filter(i -> added.contains(current.resources().get(i)))
                .boxed()
                .toList();
    }

    /**
     * Removes resources that have stopped or moved to another group, and cancels the other
     * additions. If none is left, adopts the wanted line and returns false.
     *
     * @param stuck the resources that failed to stop
     */
    boolean drop(List<Resource> gone, List<Resource> stuck) {
        List<Resource> rest = new ArrayList<>(current.resources());
        rest.removeAll(gone);
        addressRemoved |= gone.stream().anyMatch(GroupLine::isAddress);
        rest.removeIf(resource -> added.contains(resource) && !stuck.contains(resource));
        unstarted.addAll(added);
        unstarted.retainAll(rest);
        added = List.of();
        current = rest.isEmpty() ? wanted : new Group(current.name(), current.order(), rest);
        compare();
        return !rest.isEmpty();
    }

    /** Adopts a running resource from another line, as a further member. */
    void receive(Resource resource) {
        List<Resource> all = new ArrayList<>(current.resources());
        if (all.stream().noneMatch(resource::same)) {
            all.add(resource);
        }
        applyReceived(all, current.order());
    }

    /** Adopts a running resource from another line, with that line's nodes. */
    void receiveAsOnlyMember(Resource resource, List<NodeName> order) {
        applyReceived(List.of(resource), order);
    }

    private void applyReceived(List<Resource> all, List<NodeName> order) {
        // A changed address in first position renames the group, and stops with the old one.
        addressRemoved = true;
        current = new Group(current.name(), order, all);
        compare();
    }
}
