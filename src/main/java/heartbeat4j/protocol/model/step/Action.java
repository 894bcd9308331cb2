package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.ClientEvent;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** An output of the core: something that the engine must perform, in order. */
public sealed interface Action {
  /** An action that the engine passes on to the host unchanged. */
  sealed interface HostAction extends Action {}

  /** Ping the message's source, a ping node; its reply echoes the message. */
  record Ping(Message message) implements Action {}

  /** Sign and send on all links; sequenced ones are kept for {@link Resend}. */
  record Send(Message message) implements Action {}

  /** Send the kept packet with this sequence number again, unchanged. */
  record Resend(long sequence) implements Action {}

  /**
   * Run a resource script; the result is an {@link Event.ScriptFinished}. The first start marks the
   * group as running; that marker survives a daemon restart but not a reboot.
   */
  record RunScript(
      JobId job, GroupName group, Resource resource, Verb verb, Duration limit, Purpose purpose)
      implements Action {
    /** Why a script is called. */
    public enum Purpose {
      /** The call belongs to a probe, a start or a stop. */
      TRANSITION,
      /** The start of a running cloud address, which another node may have taken. */
      RECLAIM,
      /** The periodic check of a resource that runs on this node. */
      MONITOR,
      /** The same for a resource without a monitor. It changes no state. */
      WATCH,
      /**
       * The URL or command of a monitor, which runs instead of the script. Its result says whether
       * the service works, never whether it is stopped.
       */
      APPLICATION_CHECK,
      /** The periodic check that a resource does not run on this node. It changes no state. */
      STRAY_CHECK;

      /** Whether the resource's own script is to confirm that it still works. */
      public boolean expectsRunning() {
        return this == MONITOR || this == WATCH;
      }
    }

    public RunScript(JobId job, GroupName group, Resource resource, Verb verb, Duration limit) {
      this(job, group, resource, verb, limit, Purpose.TRANSITION);
    }
  }

  /**
   * Abort a start or status call: kill its processes, or drop it if it is still queued. Its {@link
   * Event.ScriptFinished} follows as usual, once the call can have no further effect.
   */
  record AbortScript(JobId job) implements Action {}

  /**
   * Record in the group's marker that these resources may run here from now on. The next daemon
   * needs the list, because it may read a different haresources.
   */
  record GroupHeld(Group line) implements HostAction {}

  /** Remove the group's marker: none of its resources runs here any more. */
  record GroupReleased(GroupName group) implements HostAction {}

  /**
   * These groups may have to start here at that moment, so slow preparation without side effects
   * may begin now.
   */
  record PrepareTakeover(List<GroupName> groups, Moment from) implements HostAction {}

  /** A live peer is stopping these groups to hand them over to this node. */
  record AwaitHandOver(List<GroupName> groups) implements HostAction {}

  /** Peers have taken over: remove the addresses immediately, before the stop scripts run. */
  record DropAddresses() implements Action {}

  /** Fence that node; the result is an {@link Event.FenceFinished}. */
  record Fence(FenceId attempt, NodeName node, String reason, Duration limit)
      implements HostAction {}

  /** Cancel that attempt; its result is no longer needed. */
  record CancelFence(FenceId attempt) implements HostAction {}

  /** Store the newest known generation of each peer for the next daemon, across reboots. */
  record StorePeerGenerations(SortedMap<NodeName, Generation> all) implements HostAction {}

  /** Store the administrative settings for the next daemon, across reboots. */
  record StoreAdminState(AdminState state) implements HostAction {}

  /**
   * Feed the watchdog device, after opening it and setting its timeout if necessary. The result
   * comes back as an {@link Event.WatchdogReport}, and no other feed is requested before that.
   *
   * @param deadline from then on the device must not be touched
   */
  record FeedWatchdog(int timeoutSeconds, Moment deadline) implements HostAction {}

  /** Self-fencing was switched off: feed the device with each heartbeat again. */
  record EndSelfFence() implements HostAction {}

  /** Store what this node has learnt about a change in which it took no part. */
  record StoreNewerChange(Optional<NewerChange> change) implements HostAction {}

  /** Store durably how long the next daemon must wait for a node that sends no heartbeat. */
  record StoreTakeoverWait(TakeoverWaits waits) implements HostAction {}

  /**
   * Store the member lists and what is known about each peer.
   *
   * @param promised the next heartbeat relies on it, so it must reach the disk first
   */
  record StoreMembers(MemberState state, boolean promised) implements HostAction {}

  /** Mark this host's disk of the DRBD resource as outdated, so that DRBD does not promote it. */
  record OutdateDrbd(String resource) implements HostAction {}

  /** Reboot this machine at once, without stopping anything. */
  record Reboot(String reason) implements HostAction {}

  /** Run the rc.d handler of this type, if there is one, with the message's fields. */
  record RunHandler(String type, Message message) implements Action {}

  /** Pass this on to the client programs on this machine. */
  record NotifyClients(ClientEvent event) implements Action {}

  /** Run the rc.d handler {@code ifstat} and notify client programs of a link state change. */
  record NotifyLink(NodeName node, LinkName link, boolean up) implements Action {}

  /**
   * Notify the operator's programs of this node's new role for a group.
   *
   * @param before the previous role; absent in the first notification of this generation
   * @param reason a sentence
   */
  record NotifyRole(GroupName group, Role role, Optional<Role> before, String reason)
      implements HostAction {
    /** Whether an unchanged role is notified again, because the group had two owners. */
    public boolean isRepeat() {
      return before.equals(Optional.of(role));
    }
  }

  /** Answer an operator. */
  record Reply(RequestId request, boolean accepted, String text) implements HostAction {}

  /** Write a log message. */
  record Announce(Notice notice) implements Action {}

  /** Communication is up: from now on this node is a member. */
  record Joined() implements HostAction {}

  /**
   * Rejoin the cluster with a new generation; all resources have been released.
   *
   * @param joined this node had joined, so deadtime applies to silent peers instead of initdead
   */
  record Rejoin(boolean joined, String reason) implements Action {}

  /**
   * Exit and leave all resources running and marked; the peers wait for the next daemon. The
   * address leases last until the given moment and no longer.
   */
  record LeaveRunning(Moment until) implements Action {}

  /** Everything is released; end the process. */
  record Exit(String reason) implements Action {}
}
