package heartbeat4j.live.lab;

/** The acceptance criteria for a haresources pair, in the order of the {@link Interop} table. */
public enum AcceptanceRow {
  COLD_START_OF_BOTH("both started together: each starts its own group, in order"),
  COLD_START_OF_ONE("one started alone: everything there after initdead, the other is dead"),
  LATE_JOIN("2, then the other: its group moves to it, never on both"),
  OWNER_KILLED("kill -9: the peer serves after deadtime"),
  FAILBACK_ON("failback on: the group goes home when its node returns"),
  FAILBACK_OFF("failback off: nothing moves when the node returns"),
  FAILBACK_LEGACY("failback legacy: the group goes to the peer and home again"),
  CLEAN_SHUTDOWN("heartbeat -k: stopped in order, the peer takes over without deadtime"),
  STANDBY_ALL("hb_standby all: everything moves, nothing else restarts"),
  STANDBY_LOCAL("hb_standby local: the own groups move"),
  STANDBY_FOREIGN("hb_standby foreign, failback: the groups go home"),
  TAKEOVER_ALL("hb_takeover all fetches everything"),
  TAKEOVER_LOCAL("hb_takeover local fetches the own groups"),
  STANDBY_WITHOUT_PEER("hb_standby without a peer stops nothing"),
  NO_FAILBACK_AFTER_STANDBY("after hb_standby no automatic failback follows, though it is on"),
  SECOND_STANDBY("a second hb_standby is ignored while one is going on"),
  DEATH_DURING_HANDOVER("the releasing node dies in a hand-over: the peer takes everything"),
  STANDBY_ON_BOTH("hb_standby on both at once: one wins or both give up"),
  SHUTDOWN_DURING_HANDOVER("heartbeat -k in a hand-over waits for its end"),
  SHUTDOWN_OF_BOTH("heartbeat -k on both: nothing is started in between"),
  RESTART_WITHIN_DEADTIME("restart within deadtime: nothing moves"),
  RELOAD("ha.cf changed, heartbeat -r: no script runs"),
  RELOAD_OF_INVALID_FILE("ha.cf broken, heartbeat -r: exit 1, the daemon is untouched"),
  PARTITION("cable pulled and healed: one owner of each group in the end"),
  FENCING("stonith: takeover waits for its success"),
  START_FAILS_AT_COLD_START("start fails at a cold start: the group is stopped again"),
  START_FAILS_AT_TAKEOVER("start fails at a takeover: the other group is unharmed"),
  STOP_FAILS_TWICE("stop fails twice, then works: tried again"),
  STOP_FAILS_FOR_STOPPED_RESOURCE("stop fails always, but it does not run: goes on"),
  STOP_FAILS_FOR_RUNNING_RESOURCE("stop fails always and it runs: nothing runs twice"),
  ADDRESS_MOVES("an address moves: on one node, announced, before its service"),
  HARESOURCES_SYNTAX("haresources as it is written: own name in capitals, tabs, comments"),
  SCRIPT_SEARCH_ORDER("script in resource.d before init.d"),
  STATUS_TEXT("status is read from its text"),
  ALREADY_RUNNING("what runs already is not started"),
  SLOW_GROUPS("three groups of 2 s: all started, in order"),
  GROUP_ADDED("group added to haresources at run time moves with hb_takeover"),
  FIFO_MESSAGE("a message through the FIFO runs rc.d on both nodes"),
  STATUS_HANDLER("rc.d/status is called for a dead peer before the takeover's scripts"),
  CL_STATUS("cl_status in all states"),
  CL_STATUS_OF_EITHER_PROGRAM("cl_status of either program against either daemon"),
  UNAUTHORISED_CLIENT("named client without apiauth is refused"),
  IPFAIL("ipfail: the node that lost its ping node gives everything up"),
  RESPAWN("respawn: a killed client is started again, the peer's client is told"),
  LINK_LOSS("one of two links lost: nothing moves"),
  MIXED_PAIR("a mixed pair: the rows above, and no error about its peer in Heartbeat 3's log");

  private final String description;

  AcceptanceRow(String description) {
    this.description = description;
  }

  String description() {
    return description;
  }

  /** The number of the row in the table, from 1. */
  int number() {
    return ordinal() + 1;
  }
}
