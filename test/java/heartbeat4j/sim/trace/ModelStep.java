package heartbeat4j.sim.trace;

/** The kinds of protocol steps whose preconditions {@link ModelConformance} checks. */
public enum ModelStep {
  /** Rule 1: the node that had the vote has reported that it neither runs nor requests. */
  VOTE_FREED_BY_REPORT,
  /** Rules 1 and 5: the generation that had the vote is confirmed off or has shut down. */
  VOTE_FREED_BY_CONFIRMATION,
  /** Rule 1: the node that had the vote has been silent for its wait. */
  VOTE_FREED_BY_SILENCE,
  /** Rule 7: a heartbeat omits a vote that stays with a candidate. */
  VOTE_WITHHELD,
  /** Rules 6, 7 and M1: a heartbeat carries a vote for a candidate. */
  VOTE_FOR_CANDIDATE,
  /** Rules 2 and M1, with a majority. */
  ELECTED_BY_MAJORITY,
  /** Rules 2 and M1, with the votes of all members that are not gone. */
  ELECTED_BY_ALL,
  /** Not in the models: as before, but a peer that cannot take anything itself has not voted. */
  ELECTED_WITH_ABSTENTION,
  /** Rule 2, for a group that already runs on the node. */
  ADOPTED,
  /** Not in the models: {@code Transition.ADOPT_BACKED}. */
  ADOPTED_BACKED,
  /** Not in the models: {@code Transition.ADOPT_UNOPPOSED}. */
  ADOPTED_UNOPPOSED,
  /** Not in the models: {@code Transition.ADOPT_MERGED}. */
  ADOPTED_MERGED,
  /** Not in the models: {@code Transition.KEEP_BLOCKED}. */
  KEPT_BLOCKED,
  /** Not in the models: an owner without peers retries a start that it had reported as failed. */
  START_RETRIED,
  /** Not in the models: a reload has added a line to a bundle that the node owns. */
  LINE_JOINED,
  /** Rule 3: a heartbeat no longer reports that the node may run a group. */
  STOP_REPORTED,
  /** Not in the models: as before, except for what an operator has started in maintenance. */
  STOP_REPORTED_UNPROBED,
  /** Rule 5: a heartbeat reports a generation of a peer as off. */
  OFF_REPORTED
}
