package heartbeat4j.core.step;

import heartbeat4j.core.Generation;
import heartbeat4j.core.LinkName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Notice;
import heartbeat4j.core.message.ClientEvent;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.Verb;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** An output of the core: something that the engine must perform, in order. */
public sealed interface Action {
    /** Ask the ping node in whose name the message speaks; its answer brings the message back. */
    record Ping(Message message) implements Action {}

    /** Sign and send on all links; sequenced ones are kept for {@link Resend}. */
    record Send(Message message) implements Action {}

    /** Send the kept packet with this sequence number again, unchanged. */
    record Resend(long sequence) implements Action {}

    /**
     * Run a resource script; the answer is {@link Event.ScriptFinished}. From its first start on a
     * group is marked as running, where the mark outlives the daemon but not the machine.
     */
    record RunScript(JobId job, GroupName group, Resource resource, Verb verb, Duration limit)
            implements Action {}

    /**
     * Abort a start or status call: kill its processes, or drop it if it is still queued. Its
     * {@link Event.ScriptFinished} follows as usual, once the call can have no further effect.
     */
    record AbortScript(JobId job) implements Action {}

    /**
     * Of this group these resources may run here from now on: its mark says so to the next daemon,
     * whose haresources may be another.
     */
    record GroupHeld(Group line) implements Action {}

    /** Nothing of the group runs here any more: its mark goes. */
    record GroupReleased(GroupName group) implements Action {}

    /**
     * These groups may have to be started here from that moment on: what takes time before a start,
     * and changes nothing, may be done now.
     */
    record Foresee(List<GroupName> groups, Moment from) implements Action {}

    /** A node that lives stops these groups, to give them to this one. */
    record AwaitHandOver(List<GroupName> groups) implements Action {}

    /** Others have taken over: take the addresses away at once, before the stop scripts run. */
    record DropAddresses() implements Action {}

    /** Reset that node; the answer is {@link Event.FenceFinished}. */
    record Fence(FenceId attempt, NodeName node, String reason, Duration limit) implements Action {}

    /** End that attempt: what it would tell is of no interest any more. */
    record EndFence(FenceId attempt) implements Action {}

    /** Store the newest known generation of each peer for the next daemon, across reboots. */
    record StorePeerGenerations(SortedMap<NodeName, Generation> all) implements Action {}

    /** Store the administrative settings for the next daemon, across reboots. */
    record StoreAdminState(AdminState state) implements Action {}

    /**
     * Feed the watchdog device, after opening it and setting its timeout if necessary. A changed
     * result comes back as an {@link Event.WatchdogReport}.
     *
     * @param deadline from then on the device must not be touched
     */
    record FeedWatchdog(int timeoutSeconds, Moment deadline) implements Action {}

    /** Self-fencing was switched off: feed the device with each heartbeat again. */
    record EndSelfFence() implements Action {}

    /** Store durably how long the next daemon must wait for a node that it has not heard. */
    record StoreTakeoverWait(Duration length) implements Action {}

    /** Reboot this machine at once, without stopping anything. */
    record Reboot(String why) implements Action {}

    /** Run the rc.d handler of this type, if there is one, with the message's fields. */
    record RunHandler(String type, Message message) implements Action {}

    /** Pass this on to the client programs on this machine. */
    record TellClients(ClientEvent news) implements Action {}

    /**
     * Run the rc.d handler {@code ifstat} and tell client programs: a link to a node works, or does
     * not any more.
     */
    record TellLink(NodeName node, LinkName link, boolean up) implements Action {}

    /**
     * Tell the operator's programs what this node is for a group from now on.
     *
     * @param before what it was; absent at the first word of this life
     * @param because a sentence
     */
    record TellRole(GroupName group, Role role, Optional<Role> before, String because)
            implements Action {}

    /** Answer an operator. */
    record Reply(RequestId request, boolean accepted, String text) implements Action {}

    /** Tell operators a fact. */
    record Announce(Notice notice) implements Action {}

    /** Communication is up: from now on this node is a member. */
    record Joined() implements Action {}

    /**
     * Begin a new life: everything is released, the next generation joins the cluster anew.
     *
     * @param joined it had joined, so that silent peers are judged by deadtime, not initdead
     */
    record Rejoin(boolean joined, String why) implements Action {}

    /**
     * End the process and leave everything running, with its marks: the others wait for the next
     * daemon. Until then the addresses live, and not longer.
     */
    record LeaveRunning(Moment until) implements Action {}

    /** Everything is released; end the process. */
    record Exit(String why) implements Action {}
}
