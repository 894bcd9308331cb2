package heartbeat4j.engine;

import heartbeat4j.core.Generation;
import heartbeat4j.core.LinkName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Notice;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.AdminState;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.FenceId;
import heartbeat4j.core.step.RequestId;
import heartbeat4j.wire.Field;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The side effects that the engine can request; the daemon and the simulator each implement them.
 */
public interface Effects {
    /** Sends a complete packet on all links. */
    void transmit(byte[] packet);

    /** Sends a packet to a ping node; {@link Engine#pingAnswered} gets it back. */
    void ping(NodeName node, byte[] packet);

    /**
     * Runs a resource script; its end comes back as {@link Engine#scriptFinished}. Before a start
     * the group is marked as running.
     */
    void run(Action.RunScript job);

    /** Aborts that call, unless it has ended; its result is delivered as usual. */
    default void abort(JobId job) {}

    /** These resources of the group may run here from now on: its mark tells the next daemon. */
    default void held(Group line) {}

    /** Nothing of the group runs any more: removes its mark. */
    void released(GroupName group);

    /** These groups may have to be started here from that moment on. */
    default void foresee(List<GroupName> groups, Moment from) {}

    /** A node that lives stops these groups, to give them to this one. */
    default void awaitHandOver(List<GroupName> groups) {}

    /** Resets a node; the end of that comes back as {@link Engine#fenceFinished}. */
    void fence(Action.Fence attempt);

    /** Ends that attempt; its end comes back all the same. */
    void endFence(FenceId attempt);

    /** Returns the state of the device, or empty when it was not fed in time. */
    default Optional<Event.WatchdogReport> feedWatchdog(Action.FeedWatchdog feed) {
        return Optional.of(new Event.WatchdogFailed("there is no device"));
    }

    /** See {@link Action.EndSelfFence}. */
    default void endSelfFence() {}

    /** The daemon is about to end, and must not disarm the watchdog. */
    default void keepWatchdogArmed() {}

    /** See {@link Action.StorePeerGenerations}. */
    default void storePeerGenerations(SortedMap<NodeName, Generation> generations) {}

    /** What was stored last, by this daemon or a former one. */
    default SortedMap<NodeName, Generation> storedPeerGenerations() {
        return new TreeMap<>();
    }

    /** See {@link Action.StoreAdminState}. */
    default void storeAdminState(AdminState state) {}

    /** What was stored last, with the time since then taken off its settings. */
    default AdminState storedAdminState() {
        return AdminState.NONE;
    }

    /** See {@link Action.StoreTakeoverWait}. */
    default void storeTakeoverWait(Duration wait) {}

    /** The wait that a former daemon has stored. */
    default Duration storedTakeoverWait() {
        return Duration.ZERO;
    }

    /** Reboots this machine at once; whatever runs is left. */
    void reboot(String why);

    /**
     * A heartbeat of this node has gone out, so its addresses may be refreshed now.
     *
     * @param lease so many seconds they are to live from now on; empty: until a script ends them
     */
    void heartbeatSent(OptionalInt lease);

    /** Executes everything that concerns virtual IPs, including their jobs. */
    AddressEffects addresses();

    /** The membership table after each heartbeat; not to be kept or read on other threads. */
    default void observePeers(List<Peer> peers) {}

    /** What this node's heartbeats say beside what the rules want said. */
    default List<Message.Text> heartbeatTexts() {
        return List.of();
    }

    /** This node is a member now; each life says so. */
    void joined();

    /**
     * Runs the rc.d handler of this type, if there is one, with the message's fields.
     *
     * @param ownState init, up or active
     */
    void handle(String type, List<Message.Text> fields, String ownState);

    /**
     * Passes a message on to client programs.
     *
     * @param message put into fields only where somebody listens
     * @param news false for what only clients hear that asked to hear everything
     */
    default void tellClients(Supplier<List<Field>> message, boolean news) {}

    /** Tells the operator's programs what this node is for a group now. */
    default void tellRole(Action.TellRole role) {}

    void reply(RequestId request, boolean accepted, String text);

    void announce(Notice notice);

    /** A packet was dropped; the text holds no secret. */
    void rejected(LinkName link, DropReason reason, String text);

    /** A generation above the floor and every earlier one, stored durably; empty on failure. */
    Optional<Generation> nextGeneration(Generation floor);

    /** Unix seconds; no timeout depends on it. */
    long wallSeconds();

    /** The first line of /proc/loadavg. */
    String load();

    /**
     * Ends the process and leaves everything running.
     *
     * @param until so long the addresses live, and not longer
     */
    void leaveRunning(Moment until);

    /** Everything is released; end the process. */
    void exit(String why);
}
