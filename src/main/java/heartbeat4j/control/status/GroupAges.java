package heartbeat4j.control.status;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.GroupPlacement;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;

/** Records when each group last changed its owners or its state. Used on the event loop only. */
public final class GroupAges {
    /** Samples cost time in proportion to the groups, so they are spaced accordingly. */
    private static final Duration PAUSE_PER_GROUP = Duration.ofNanos(200_000);

    private record Entry(GroupPlacement placement, Moment since) {}

    private Map<GroupName, Entry> entries = Map.of();
    private Moment nextSample = Moment.LONG_AGO;

    /** Samples the placements, unless the previous sample is too recent. */
    public void sample(Moment now, Function<Moment, List<GroupPlacement>> placements) {
        if (now.hasReached(nextSample)) {
            update(now, placements.apply(now));
        }
    }

    /** Records the current placements and forgets the groups that are not among them. */
    public void update(Moment now, List<GroupPlacement> placements) {
        Map<GroupName, Entry> current = HashMap.newHashMap(placements.size());
        for (GroupPlacement placement : placements) {
            Entry before = entries.get(placement.group());
            boolean unchanged = before != null && before.placement().equals(placement);
            current.put(placement.group(), unchanged ? before : new Entry(placement, now));
        }
        entries = current;
        nextSample = now.plus(Durations.multiply(PAUSE_PER_GROUP, placements.size()));
    }

    /** Absent for a group that has not been sampled. */
    OptionalLong ageMillis(Moment now, GroupName group) {
        Entry entry = entries.get(group);
        return entry == null
                ? OptionalLong.empty()
                : OptionalLong.of(now.since(entry.since()).toMillis());
    }
}
