package heartbeat4j.daemon;

import heartbeat4j.config.AddressRules;
import heartbeat4j.core.Action;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Notice;
import heartbeat4j.core.ScriptResult;
import heartbeat4j.host.AddressProbe;
import heartbeat4j.host.AddressResource;
import heartbeat4j.host.RivalSearch;

import java.net.Inet4Address;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets a group run without its IPv4 or its IPv6 addresses while they cannot be had, where ha.cf
 * says so, and has them added when they can. Called on the event loop's thread.
 */
final class DualStack {
    /** Between two looks for a missing address; each start that fails all the same doubles it. */
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private static final int DOUBLED_MAX = 3;

    /** So long its neighbours are asked, also where they are not asked before a start. */
    private static final Duration QUESTION = Duration.ofMillis(200);

    private static final String RUNNING = "running";

    private static final class Missing {
        private final GroupName group;
        private String why = "";
        private int starts;
        private Moment next = Moment.NEVER;
        private boolean wanted;

        Missing(GroupName group) {
            this.group = group;
        }
    }

    private final Site site;
    private final Map<AddressResource, Missing> missing = new LinkedHashMap<>();

    DualStack(Site site) {
        this.site = site;
    }

    /**
     * Whether the group may go on without the address of this job, whose start has failed.
     *
     * @param all the addresses of the group
     */
    boolean excuses(Action.RunScript job, ScriptResult result, List<AddressResource> all) {
        Optional<AddressResource> address = AddressResource.of(job.resource());
        boolean any = site.configuration().addressRules().families() == AddressRules.Families.ANY;
        if (address.isEmpty() || !any || result.timedOut()) {
            return false;
        }
        boolean otherFamily =
                all.stream().anyMatch(a -> v4(a) != v4(address.get()) && !missing.containsKey(a));
        if (otherFamily) {
            miss(address.get(), job.group(), result);
        }
        return otherFamily;
    }

    private static boolean v4(AddressResource address) {
        return address.address() instanceof Inet4Address;
    }

    private void miss(AddressResource address, GroupName group, ScriptResult result) {
        Missing known = missing.computeIfAbsent(address, _ -> new Missing(group));
        known.why =
                result.complaint().isEmpty()
                        ? "its script ended with code " + result.exitCode()
                        : result.complaint();
        known.next = site.now().plus(PAUSE.multipliedBy(1L << known.starts));
        known.wanted = false;
        known.starts = Math.min(known.starts + 1, DOUBLED_MAX);
        String what = "group %s goes on without its address %s (ha.cf: dual_stack any): %s";
        site.say(Notice.Level.ERROR, what.formatted(group, address, known.why));
    }

    /** It is here. */
    void started(AddressResource address) {
        Missing known = missing.remove(address);
        if (known != null) {
            String what = "group %s has its address %s again";
            site.say(Notice.Level.INFO, what.formatted(known.group, address));
        }
    }

    /**
     * What the rules are told of the status of an address: one that the group goes on without is no
     * failure of the group, until it is to be added.
     */
    ScriptResult judged(AddressResource address, ScriptResult status) {
        Missing known = missing.get(address);
        if (known == null) {
            return status;
        }
        if (status.output().strip().equals(RUNNING)) {
            // Somebody else has added it.
            started(address);
            return status;
        }
        return known.wanted ? status : new ScriptResult(0, false, RUNNING, "");
    }

    /** It is to be stopped with its group. */
    void stopping(AddressResource address) {
        missing.remove(address);
    }

    /** Nothing of the group runs any more. */
    void released(GroupName group) {
        missing.values().removeIf(known -> known.group.equals(group));
    }

    boolean misses(AddressResource address) {
        return missing.containsKey(address);
    }

    Optional<Announced.View> view(AddressResource address) {
        return Optional.ofNullable(missing.get(address))
                .map(
                        m ->
                                new Announced.View(
                                        "", "missing", "its group runs without: " + m.why, true));
    }

    /** With each heartbeat. */
    void look(Rivals rivals) {
        Moment now = site.now();
        missing.forEach(
                (address, known) -> {
                    if (now.reached(known.next)) {
                        known.next = now.plus(PAUSE);
                        rivals.threads().execute(() -> look(address));
                    }
                });
    }

    private void look(AddressResource address) {
        RivalSearch.Finding finding = RivalSearch.find(address, QUESTION, List.of());
        boolean free =
                switch (finding.answer()) {
                    case AddressProbe.Answer.Free _ -> true;
                    case AddressProbe.Answer.Failed _ -> finding.placed();
                    case AddressProbe.Answer.Taken _, AddressProbe.Answer.Contested _ -> false;
                };
        if (free) {
            site.loop().post(engine -> add(engine, address));
        }
    }

    /** As one that others have removed: what else runs of the group is not touched. */
    private void add(Engine engine, AddressResource address) {
        Missing known = missing.get(address);
        if (known != null) {
            known.wanted = true;
            String how = "the group had to start without it, and it can be had now";
            engine.addressLost(site.now(), known.group, address.toString(), how);
        }
    }
}
