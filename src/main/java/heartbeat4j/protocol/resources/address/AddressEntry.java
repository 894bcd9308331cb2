package heartbeat4j.protocol.resources.address;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.Optional;

/** The state of one virtual IP on this node; {@link AddressMachine} has the diagram. */
final class AddressEntry {
  enum State {
    ABSENT,
    PROBING,
    WAITING,
    ADDING,
    HELD,
    REMOVING
  }

  final Vip vip;
  GroupName group;
  boolean supportsLease;

  /** The kernel has confirmed a renewal since the last request and the last change of state. */
  boolean renewalConfirmed;

  Optional<Moment> renewedAt = Optional.empty();
  Optional<String> renewalError = Optional.empty();

  /** It has expired because of {@link #renewalError}. */
  boolean unrenewable;

  long losses;
  int lateAdds;
  private State state = State.ABSENT;

  AddressEntry(Vip vip, GroupName group) {
    this.vip = vip;
    this.group = group;
  }

  boolean isInState(State other) {
    return state == other;
  }

  void transitionTo(State next) {
    renewalConfirmed &= next == state;
    state = next;
  }

  /** A step of a start. An address that is already held stays so, and is renewed meanwhile. */
  void transitionUnlessHeld(State next) {
    if (state != State.HELD) {
      transitionTo(next);
    }
  }

  /** Whether the daemon renews the address and detects its loss. */
  boolean isLeaseManaged() {
    return supportsLease && (state == State.ADDING || state == State.HELD);
  }
}
