package heartbeat4j.daemon.health;

import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Derives the health of network interfaces from the kernel's link events. An interface is unhealthy
 * as soon as it loses its carrier, and healthy again only after {@link #CARRIER_HOLD_TIME} with
 * carrier, so that a flapping one stays unhealthy. Used on the event loop's thread.
 */
final class InterfaceMonitor {
  /** Longer than the flaps of a loose cable, yet short enough not to delay recovery. */
  static final Duration CARRIER_HOLD_TIME = Duration.ofSeconds(2);

  // By primary name; bounded by the number of interfaces.
  private final Map<String, Link> links = new TreeMap<>();
  private boolean initialized;

  /**
   * An interface.
   *
   * @param carrierLost it has lost its carrier at least once
   * @param carrierRegainedAt when the carrier returned; empty if it was never lost
   */
  private record Link(
      InterfaceState state, boolean carrierLost, Optional<Moment> carrierRegainedAt) {}

  /** Replaces all known interfaces. */
  void replaceAll(Moment now, List<InterfaceState> states) {
    links.keySet().retainAll(states.stream().map(InterfaceState::name).toList());
    states.forEach(state -> update(now, state));
    initialized = true;
  }

  /** Records the current state of an interface. */
  void update(Moment now, InterfaceState state) {
    Link before = links.get(state.name());
    boolean hadCarrier = before != null && before.state().carrier();
    boolean carrierLost =
        (before != null && before.carrierLost()) || (hadCarrier && !state.carrier());
    Optional<Moment> carrierRegainedAt =
        hadCarrier ? before.carrierRegainedAt() : carrierLost ? Optional.of(now) : Optional.empty();
    links.put(state.name(), new Link(state, carrierLost, carrierRegainedAt));
  }

  /** Forgets a removed or renamed interface, unless another one has already taken its name. */
  void remove(InterfaceState state) {
    Link link = links.get(state.name());
    if (link != null && link.state().index() == state.index()) {
      links.remove(state.name());
    }
  }

  /** Whether the kernel's first interface list has arrived. */
  boolean isInitialized() {
    return initialized;
  }

  HealthProbe.Result healthOf(Moment now, String name) {
    Link link =
        InterfaceState.findByName(name, links.values().stream().map(Link::state).toList())
            .map(state -> links.get(state.name()))
            .orElse(null);
    if (link == null) {
      return new HealthProbe.Result(false, "interface " + name + " does not exist");
    }
    if (!link.state().up()) {
      return new HealthProbe.Result(false, name + " is set down");
    }
    if (!link.state().carrier()) {
      return new HealthProbe.Result(false, name + " has no carrier");
    }
    boolean stable =
        link.carrierRegainedAt()
            .map(carrierRegainedAt -> now.hasReached(carrierRegainedAt.plus(CARRIER_HOLD_TIME)))
            .orElse(true);
    return stable
        ? new HealthProbe.Result(true, name + " has carrier")
        : new HealthProbe.Result(
            false,
            "%s regained carrier less than %d s ago"
                .formatted(name, CARRIER_HOLD_TIME.toSeconds()));
  }
}
