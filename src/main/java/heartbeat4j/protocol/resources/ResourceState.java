package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.List;

/** Whether a resource is active on this node, as far as its scripts have shown. */
enum ResourceState {
  /** No group has started or found it, or the last group that used it has stopped it. */
  INACTIVE,

  /** Only a successful stop, or a status that reports it stopped, shows that it is inactive. */
  POSSIBLY_ACTIVE,
  /** Its start succeeded, or its status reported it running. */
  STARTED;

  /** Every transition: the states that it may leave, and the one that it enters. */
  enum Transition {
    /** A start has succeeded, or a status has reported the resource running. */
    CONFIRM(List.of(INACTIVE, POSSIBLY_ACTIVE, STARTED), STARTED),

    /** A start has failed or was aborted, so it may have taken effect. */
    FAIL_START(List.of(INACTIVE, POSSIBLY_ACTIVE, STARTED), POSSIBLY_ACTIVE),

    /** A previous daemon, an operator or another group may have started the resource. */
    ASSUME_ACTIVE(List.of(INACTIVE, POSSIBLY_ACTIVE), POSSIBLY_ACTIVE),

    /** The resource went away without the stop of a group that uses it. */
    LOSE(List.of(STARTED), POSSIBLY_ACTIVE),

    /** A stop has failed. */
    FAIL_STOP(List.of(POSSIBLY_ACTIVE, STARTED), POSSIBLY_ACTIVE),

    /** The last group that used the resource has given it up. */
    RELEASE(List.of(POSSIBLY_ACTIVE, STARTED), INACTIVE);

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<ResourceState> from;

    private final ResourceState to;

    Transition(List<ResourceState> from, ResourceState to) {
      this.from = from;
      this.to = to;
    }

    /** The state after this transition; one that the table does not list stops the daemon. */
    ResourceState apply(ResourceState current) {
      check(from.contains(current), "transition %s leaves %s, not %s", this, from, current);
      return to;
    }
  }
}
