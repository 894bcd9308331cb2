package heartbeat4j.sim.checks;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The cases in which a check accepts what it otherwise rejects, each with the sentence of the
 * specification that allows it. {@link Exemptions} counts their use, and {@code ExemptionTest}
 * compares the quotations with the specification.
 */
public enum Exemption {
  // ---- waits, during which an outage does not count against the liveness bound ----

  OWN_SCRIPT(
      "every group runs again within the bound below, plus the run time of its stop and start"
          + " scripts"),
  SCRIPT_OF_GROUP_THAT_MOVES_WITH_IT("In a pair, none starts before all have stopped."),
  SCRIPT_OF_GROUP_THAT_SHARES_A_RESOURCE("All stop before any starts elsewhere."),
  SCRIPT_OF_FORMER_LINE(
      "A service or disk also waits for the removed services and disks of other groups and nodes"),
  SCRIPT_OF_JOINING_NODE("calls `status` for each group's first resource"),
  PROBES_AFTER_MAINTENANCE("Before anything starts, each node therefore calls `status`"),
  MAINTENANCE("the cluster does not monitor, start, stop or move the group"),
  UNFENCED_STORAGE(
      "may run a group with exclusive storage is silent, or does not receive this node"),
  STANDBY("A node in standby takes no groups, even if they then run nowhere"),
  DISABLED("a group runs only up to its first disabled resource"),
  FENCING("three vote timeouts, plus fencing and its delays"),
  FENCE_DELAY(
      "It cannot be sure that both nodes count the same groups. | 2 for the first node in ha.cf, 3"
          + " for the second"),
  FENCE_DELAY_AFTER_LOCAL_FAULT(
      "It would wait 0 or 1, but is probably the broken node. | 4 instead of 0, and 5 instead of"
          + " 1"),
  FENCE_DELAY_FOR_PLANNED_RESTART(
      "The peer may need longer than `deadtime` to declare this node dead, because of its own local"
          + " health score or a planned restart. A waiting node adds that time"),
  INITDEAD("Every live node that may own the group has just started, and a peer is absent."),
  INITDEAD_OF_ONE_VOTER("With a fencing device and `quorum off`, one such node suffices."),
  EXTENDED_DEADTIME(
      "The silent node has announced a planned restart, or a survivor's local health is poor | the"
          + " extended `deadtime`"),
  START_RETRY("A start or stop has failed, and the group cannot move | 60 s until the retry"),
  STOP_RETRY("A start or stop has failed, and the group cannot move | 60 s until the retry"),
  REQUIRED_CHECK("A running group keeps running, and a stopped group waits."),
  INTERFACE_RECOVERY("As long as a majority of the nodes is healthy"),
  ADDRESS_IN_USE("The new owner therefore waits while the address answers"),
  COMMITS_ON_ABSENT_NODE(
      "If only an absent node has the newest commits, the group runs nowhere until that node"
          + " returns, or an operator accepts the loss."),
  COPY_NOT_KNOWN_COMPLETE(
      "A node that the record does not name counts as stale, even if it happens to have every"
          + " commit."),
  RECORD_WITHOUT_MAJORITY("No node becomes primary without a majority of the voters."),
  SERVICE_CRASH(
      "A monitored service has crashed | its failed checks, plus 60 s if it keeps crashing and no"
          + " other node is healthy"),

  // ---- outages to which the liveness bound does not apply ----

  NO_MAJORITY("As long as a majority of the nodes is healthy"),
  NO_NODE_MAY_RUN_IT(
      "It takes no group with a resource that the change has removed or redefined, even if the"
          + " group then runs nowhere."),
  ANOTHER_NODE_FAILS("Usual time from the owner's last heartbeat"),

  // ---- assumptions, which several checks share ----

  UNRELIABLE_STATUS("Resource scripts and the fencing device report truthfully"),
  PAUSED_HOST("Where a VM can be paused or a host suspended, only a fencing device is safe"),
  EARLIER_VERSION("All nodes run 4.5.0 or newer"),

  // ---- the guarantee table ----

  SERVICE_OF_SEVERAL_NODES("The exceptions are a service or disk in lines of different nodes"),
  STOPPED_WATCHDOG("Never, while the watchdog runs."),
  HUNG_OR_DEAD_OWNER("Only while an unreachable owner's daemon is hung, dead or still stopping"),
  OWNER_STILL_STOPPING("Only while an unreachable owner's daemon is hung, dead or still stopping"),
  BOTH_REACH_TIEBREAKER(
      "with a ping tie-breaker, also while both nodes reach it but not each other"),
  LOST_HEARTBEATS("Only while one node gets no heartbeats from the other"),
  COPY_FROM_PARTITION("and afterwards until one of them has stopped it"),
  STARTUP_GRACE(
      "The new daemon may keep a resource that it finds running until its startup grace ends."),

  // ---- address leases ----

  LEASE_AFTER_LOST_HEARTBEATS("if heartbeats were lost just before the failure"),
  LEASE_OF_PAUSED_HOST("a suspend or VM pause, which stops the kernel's clock too"),
  LEASE_RENEWED_BY_NEW_DAEMON(
      "a new daemon that renews the lease during the takeover, and then hangs or is killed too"),

  // ---- fence races ----

  FENCE_ON_REQUEST("`ha fence --yes` never waits either"),
  FENCE_RACE_AFTER_DISTURBANCE(
      "The difference applies only to first attempts, and only if neither daemon has restarted or"
          + " stalled since the loss of contact."),
  FENCE_RACE_AFTER_MAINTENANCE(
      "Only a command in the `deadtime` before the node notices the failure can still shift its"
          + " wait against an expiry on the peer."),

  // ---- the order of starts and stops ----

  STOP_IN_PLACE(
      "Addresses, `MailTo`, `Delay` and `SendArp` stop and change without affecting other"
          + " resources."),
  STOP_AFTER_SPLIT(
      "A reload that splits or reorders a line restarts nothing, and later stops follow the new"
          + " lines."),
  STOP_BELOW_SHARED_RESOURCE("A resource that several lines name stops with the last of them"),
  STOP_AFTER_FAILED_START(
      "A resource that a reload has added, and whose first start fails, is stopped alone."),
  STOP_OF_MANUAL_COPY("A resource that you start manually counts only after it has been probed."),
  START_AFTER_UNNOTICED_LOSS(
      "Without `monitor`, a service counts as running from its successful start until a check"
          + " every 45 s finds it down."),
  PARALLEL_ADDRESSES("Adjacent addresses in one group start and stop in parallel"),

  // ---- starts despite a setting, a required check or a missed change ----

  ADDRESS_IN_MAINTENANCE("its virtual IPs stay up"),
  SETTING_POSTPONED(
      "`ha standby`, `ha disable` and changes of the group in haresources take effect when"
          + " maintenance ends."),
  STANDBY_WITH_HELD_DISK(
      "While standby waits for a holder, the node still restarts a failed service."),
  KEPT_BY_OUTDATED_NODE("It keeps a group that it already runs"),

  // ---- the status ----

  STATUS_OF_DISABLED_GROUP(
      "When an enabled group has not run completely on exactly one node for 30 s, no node reports"
          + " `OK`."),
  STATUS_OF_UNMONITORED_SERVICE(
      "Without `monitor`, a service counts as running from its successful start until a check"
          + " every 45 s finds it down."),
  STATUS_OF_NEW_DAEMON("and never before the daemon has started"),
  STATUS_OF_COPY_ON_SILENT_NODE(
      "A second copy on a silent node is noticed when that node's heartbeats return."),
  STATUS_WITHOUT_CONTACT(
      "Nodes that are in contact and have the same haresources then all report `CRITICAL`."),
  STATUS_IN_MAINTENANCE("Nothing is monitored during maintenance."),
  STRAY_COPY_ON_OTHER_NODE("Without a `monitor`, only the nodes that may run the group search."),
  STRAY_COPY_AFTER_TIMEOUT("waits 10 minutes after a call has timed out"),

  // ---- role notifications ----

  MASTER_AFTER_TWO_OWNERS(
      "The commands for `MASTER` also run again after the group may have had two owners"),
  MASTER_AFTER_RETURN(
      "Without a fence device, the owner also claims its groups in this way when a node returns"
          + " that may have run them unnoticed"),
  ROUTE_OF_ENDED_DAEMON(
      "If the other node's daemon ends before the links return, and the next one finds nothing"
          + " running, only the cloud addresses are started again."),

  // ---- replicated databases ----
  COMMIT_OF_FORMER_LINEAGE(
      "That includes the commits that a former primary acknowledges afterwards."),
  COMMIT_UNDER_OVERRIDE("A commit that passes only because of such a value is not protected."),
  REPLACED_DIRECTORY(
      "A named node whose data directory has been emptied or replaced lacks commits"),
  RECORD_OF_REMOVED_MEMBERS(
      "The removed members still hold the former record, so they must never run the database"
          + " again."),
  RECENT_DIRECTORY(
      "One case remains: a snapshot that includes both files, or was taken since their last"
          + " renewal, and whose log has reached the floor when a daemon first sees it."),

  // ---- Heartbeat 3 in a mixed pair ----

  HEARTBEAT3_NEVER_YIELDS("because Heartbeat never yields"),
  HEARTBEAT3_TAKES_OVER_AFTER_STALL(
      "The same follows a stall of Heartbeat, which takes all groups on waking."),
  HEARTBEAT3_FINISHES_TAKEOVER("It finishes a takeover although its peer has returned."),
  HEARTBEAT3_IGNORES_RESTART(
      "It may take over from a daemon that has ended, although the next daemon already reaches"
          + " it."),
  HEARTBEAT3_STARTS_AFTER_RELEASE("it may start the group after reporting it stopped"),
  HEARTBEAT3_RUNS_UNREPORTED(
      "When killed and restarted, it does not report a group that it left running."),
  HEARTBEAT3_TAKES_UNASKED(
      "After lost packets or failed scripts, it may start a group that its peer runs or has begun"
          + " to start."),
  HEARTBEAT3_HIDES_TAKEOVER("With `auto_failback legacy`, it does not report a takeover."),
  HEARTBEAT3_STOPS_OUT_OF_ORDER(
      "After a failed stop, it stops the resources to the left unless `status` prints `running`."),
  HEARTBEAT3_LOGS_HARMLESS_ERROR(
      "It logs harmless errors after a restart of either node, and after simultaneous commands."),
  HEARTBEAT3_IGNORES_REPORT(
      "While Heartbeat holds a group, shuts down or is not running, heartbeat4j's report may omit"
          + " a copy of that group."),
  LEGACY_FAILBACK_KEEPS_ADDRESSES(
      "With `auto_failback legacy`, an isolated node keeps its addresses when their interfaces go"
          + " down.");

  /** These are measured in outage time; all others are counted. */
  static final Set<Exemption> WAITS =
      Collections.unmodifiableSet(EnumSet.range(OWN_SCRIPT, SERVICE_CRASH));

  private final String quotation;

  Exemption(String quotation) {
    this.quotation = quotation;
  }

  /** The text of the specification, without links and emphasis. */
  String quotation() {
    return quotation;
  }
}
