package heartbeat4j.health;

import heartbeat4j.core.Moment;
import heartbeat4j.host.netlink.InterfaceState;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Derives the health of network interfaces from the kernel's link events. A link that is lost is
 * bad at once; one that comes back is good when it has been there for a moment without a break, so
 * that one that flaps stays bad. Used on the event loop's thread.
 */
final class InterfaceMonitor {
    /** Longer than the pauses of a loose cable, shorter than anybody waits for. */
    static final Duration STEADY = Duration.ofSeconds(2);

    // By its main name; as large as what the kernel has.
    private final Map<String, Link> links = new TreeMap<>();
    private boolean looked;

    /**
     * An interface.
     *
     * @param lost it has had a carrier, and has lost it since
     * @param back when that came back; absent for one that was never lost
     */
    private record Link(InterfaceState state, boolean lost, Optional<Moment> back) {}

    /** All that there are. */
    void all(Moment now, List<InterfaceState> states) {
        links.keySet().retainAll(states.stream().map(InterfaceState::name).toList());
        states.forEach(state -> is(now, state));
        looked = true;
    }

    /** There, in whatever state. */
    void is(Moment now, InterfaceState state) {
        Link before = links.get(state.name());
        boolean had = before != null && before.state().carrier();
        boolean lost = (before != null && before.lost()) || (had && !state.carrier());
        Optional<Moment> back = had ? before.back() : lost ? Optional.of(now) : Optional.empty();
        links.put(state.name(), new Link(state, lost, back));
    }

    /** Removed, or it has another name now, and another one may have its name already. */
    void gone(InterfaceState state) {
        Link link = links.get(state.name());
        if (link != null && link.state().index() == state.index()) {
            links.remove(state.name());
        }
    }

    /** The kernel has told what there is. */
    boolean looked() {
        return looked;
    }

    HealthProbe.Answer answer(Moment now, String name) {
        Link link =
                InterfaceState.named(name, links.values().stream().map(Link::state).toList())
                        .map(state -> links.get(state.name()))
                        .orElse(null);
        if (link == null) {
            return new HealthProbe.Answer(false, "there is no interface " + name);
        }
        if (!link.state().up()) {
            return new HealthProbe.Answer(false, name + " is set down");
        }
        if (!link.state().carrier()) {
            return new HealthProbe.Answer(false, name + " has no carrier");
        }
        boolean steady = link.back().map(back -> now.reached(back.plus(STEADY))).orElse(true);
        return steady
                ? new HealthProbe.Answer(true, name + " has its carrier")
                : new HealthProbe.Answer(
                        false,
                        "%s has its carrier back, not yet for %d s"
                                .formatted(name, STEADY.toSeconds()));
    }
}
