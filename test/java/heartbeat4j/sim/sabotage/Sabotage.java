package heartbeat4j.sim.sabotage;

/** A safety rule broken on purpose, to prove that the simulator detects it. */
public enum Sabotage {
  NONE,
  /** The daemons learn nothing about applied changes and the files beyond haresources. */
  MISSED_CHANGES_ARE_IGNORED,
  /** A restarted daemon reuses its previous generation. */
  GENERATION_IS_REUSED,
  /** The daemon's clock does not run while its machine is suspended. */
  CLOCK_STOPS_DURING_SUSPEND,
  /** After a pause, all timers fire before the queued packets are read. */
  TIMERS_FIRE_BEFORE_QUEUED_PACKETS,
  /** Nodes take over after half the configured deadtime. */
  DEADTIME_IS_HALVED,
  /** A stop is reported as done while the resource still runs. */
  STOPS_ARE_REPORTED_EARLY,
  /** Altered packets are accepted as genuine. */
  SIGNATURE_IS_NOT_CHECKED,
  /** Replayed packets get new sequence numbers, as if those were not signed. */
  REPLAYS_ARE_RENUMBERED,
  /** The fence device reports success long before the node is off. */
  FENCING_IS_CONFIRMED_EARLY,
  /** The result of fencing arrives 100 s late, which exceeds only the liveness bound. */
  FENCING_IS_CONFIRMED_LATE,
  /** The fence delay is skipped, so neither node of a pair lets the other go first. */
  FENCE_WITHOUT_DELAY,
  /** Nodes do not advertise poor reception, and so declare peers dead later than expected. */
  LOCAL_HEALTH_IS_NOT_ADVERTISED,
  /** A node mistakes its own stall for the silence of its peers. */
  FENCE_ON_STALE_EVIDENCE,
  /** A node does not notice a short stall. */
  SHORT_STALL_IS_NOT_DETECTED,
  /** Groups move as often as anything asks for it, as with {@code flap_damping off}. */
  MOVES_ARE_NOT_COUNTED,
  /** Nodes run no health checks, as if ha.cf named none. */
  HEALTH_CHECKS_ARE_IGNORED,
  /** Each node advertises itself as healthy, so a group that is unhealthy everywhere flaps. */
  HEALTH_PENALTY_IS_NOT_ADVERTISED,
  /** A failed stop is reported as successful. */
  STOP_FAILURE_IS_IGNORED,
  /** Nodes advertise a shorter lease than their kernel applies. */
  LEASE_IS_NOT_AWAITED,
  /** Nodes advertise that they send ARP probes before adding an address, but send none. */
  ADDRESS_PROBES_ARE_SKIPPED,
  /** The leases of a stalled daemon keep being renewed. */
  LEASE_IS_REFRESHED_IN_A_STALL,
  /** A node that receives nothing still acknowledges heartbeats, hiding its coming takeover. */
  LOST_HEARTBEATS_ARE_ACKNOWLEDGED,
  /** A restarted daemon keeps running its groups without consulting its peers. */
  RESTART_IGNORES_PEERS,
  /** A daemon advertises the normal lease for addresses that a planned restart has extended. */
  EXTENDED_LEASE_IS_NOT_ADVERTISED,
  /** A node takes over from a silent peer without consulting the tie-breaker. */
  TIEBREAKER_IS_SKIPPED,
  /** An isolated node believes that the tie-breaker replies. */
  ISOLATED_OWNER_STAYS,
  /** A service that dies is not noticed, as in Heartbeat. */
  NOTHING_IS_MONITORED,
  /** Notification scripts do not learn that a group was released. */
  RELEASE_IS_NOT_NOTIFIED,

  /** While haresources changes, nodes do not learn which resources their peers run or want. */
  RESOURCES_ARE_NOT_LISTED,
  /** With more than two nodes, a minority may own groups, as with {@code quorum off}. */
  MINORITY_MAY_OWN,
  /** A voter tells each node that it votes for that node. */
  VOTE_IS_GIVEN_TWICE,
  /** Voters do not learn for how long a group's owner relies on their votes. */
  VOTE_IS_FREED_EARLY,
  /** A restarted voter casts a vote that its previous generation gave to another node. */
  VOTE_IS_FORGOTTEN_AT_RESTART,
  /** A candidate counts the votes for its earlier request as votes for the present one. */
  EARLIER_VOTES_COUNT,
  /** An owner's clock is so slow that it relies on votes that have gone to another node. */
  OWNER_IGNORES_LOST_MAJORITY,
  /** A node forgets its former member list when its ha.cf changes. */
  MEMBER_LIST_IS_FORGOTTEN,
  /** A node counts as off without being fenced, because the fencer's ha.cf calls it a witness. */
  WITNESS_IS_NOT_FENCED,
  /** The watchdog of a self-fencing node is fed whenever its daemon sends something. */
  WATCHDOG_IS_FED_WITHOUT_VOTES,
  /** With more than two nodes, the fence device reports success long before the node is off. */
  START_BEFORE_FENCED;

  /** Whether the sabotage is detectable only in a run with health checks. */
  public boolean breaksHealth() {
    return this == HEALTH_CHECKS_ARE_IGNORED || this == HEALTH_PENALTY_IS_NOT_ADVERTISED;
  }

  /** Whether ARP probes would mask the sabotage, by finding the previous owner of the address. */
  public boolean isMaskedByProbes() {
    return this == LEASE_IS_NOT_AWAITED
        || this == LEASE_IS_REFRESHED_IN_A_STALL
        || this == EXTENDED_LEASE_IS_NOT_ADVERTISED
        || this == VOTE_IS_FREED_EARLY;
  }

  /** Whether the sabotage needs more than two nodes. */
  boolean needsMoreThanTwoNodes() {
    return compareTo(MINORITY_MAY_OWN) >= 0;
  }
}
