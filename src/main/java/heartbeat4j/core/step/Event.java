package heartbeat4j.core.step;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.CheckName;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.LinkName;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Check;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.BuiltInAddresses;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.ScriptResult;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** An input of the core: everything that it reacts to arrives as one of these. */
public sealed interface Event {
    /**
     * The moment of {@link Node#wakeAt()} has come; given only after all waiting input was given.
     */
    record TimePassed() implements Event {}

    /**
     * A correctly signed message was received.
     *
     * @param sender the packet's source IP address, if known
     */
    record MessageArrived(Message message, LinkName link, Optional<String> sender)
            implements Event {
        public MessageArrived(Message message, LinkName link) {
            this(message, link, Optional.empty());
        }
    }

    /**
     * A ping node or a tie-breaker answered.
     *
     * @param echo the further texts of what was sent to it, which it brings back
     */
    record PingAnswered(NodeName node, List<Message.Text> echo) implements Event {
        public PingAnswered {
            echo = List.copyOf(echo);
        }
    }

    /**
     * Something was seen of the host of a node that is not heard.
     *
     * @param detail what the sentence of the sign names; may be empty
     */
    record HostSeen(NodeName node, HostEvidence sign, String detail) implements Event {}

    /** A heartbeat link of this machine has its carrier back, or has lost it. */
    record CarrierChanged(LinkName link, boolean present) implements Event {}

    /**
     * Floating addresses belong to these interfaces of this machine, or would if they were here,
     * and ha.cf leaves it to the node to watch them: a check of each, for its groups.
     */
    record AddressInterfaces(List<Check> checks) implements Event {
        public AddressInterfaces {
            checks = List.copyOf(checks);
        }
    }

    /** Told again when it has changed; until the first word all are left to their scripts. */
    record AddressesBuiltIn(BuiltInAddresses addresses) implements Event {}

    /**
     * Something that this node watches was looked at.
     *
     * @param words what was found, for people; may be empty
     */
    record CheckAnswered(CheckName name, boolean good, String words) implements Event {}

    /** The result of a health check that needs no directive, and exists only while it fails. */
    record BuiltInCheck(Check check, boolean good, String reason) implements Event {}

    /** The hours have begun, or are over, in which groups may go home. */
    record FailbackWindow(boolean open) implements Event {}

    /** Scripts ended: one step decides for all. */
    sealed interface ScriptEnds extends Event {
        List<ScriptFinished> all();
    }

    /** A script ended, or was killed at its limit. */
    record ScriptFinished(JobId job, ScriptResult result) implements ScriptEnds {
        @Override
        public List<ScriptFinished> all() {
            return List.of(this);
        }
    }

    /** Several at the same time, as those of many addresses do. */
    record ScriptsFinished(List<ScriptFinished> all) implements ScriptEnds {
        public ScriptsFinished {
            all = List.copyOf(all);
        }
    }

    /**
     * An address that a script of the group has added is not there any more.
     *
     * @param how what is known about it, a sentence
     * @param expired its lease ran out; otherwise an operator may have removed it on purpose
     */
    record AddressLost(GroupName group, String address, String how, boolean expired)
            implements Event {}

    /**
     * What has made the last start of that group fail is over; told again until it is started.
     *
     * @param because a sentence
     */
    record ObstacleGone(GroupName group, String because) implements Event {}

    /** An attempt to reset a node ended, or was ended. */
    record FenceFinished(FenceId attempt, FenceResult result) implements Event {}

    /** The result of an {@link Action.FeedWatchdog}. */
    sealed interface WatchdogReport extends Event {}

    /** The device runs, perhaps with another timeout than the requested one. */
    record WatchdogFed(int requestedSeconds, int actualSeconds) implements WatchdogReport {}

    /** The device cannot be opened or written, or its timeout is unknown. */
    record WatchdogFailed(String reason) implements WatchdogReport {}

    /** An operator wants something. */
    record OperatorAsked(RequestId request, Order order) implements Event {}

    /** A local script wrote a message into the FIFO; the first text is the type. */
    record ScriptSaid(List<Message.Text> texts) implements Event {
        public ScriptSaid {
            texts = List.copyOf(texts);
        }
    }

    /** These client programs are signed on now; each has a name of its own. */
    record ClientsChanged(List<String> names) implements Event {
        public ClientsChanged {
            names = List.copyOf(names);
        }
    }

    /** A client program wants to know whether that client is signed on to another node. */
    record ClientWanted(NodeName node, String client, String asker) implements Event {}

    /** The configuration was read again; nodes are the same, all else may differ. */
    record PolicyChanged(Policy policy) implements Event {}

    /** The daemon was told to stop. */
    record ShutdownAsked(String why) implements Event {}

    /**
     * An operator wants this daemon to end and to leave everything running, and the others to wait
     * for the next one.
     *
     * @param seconds for how long at most
     */
    record RestartAsked(RequestId request, int seconds) implements Event {
        public RestartAsked {
            check(
                    1 <= seconds && seconds <= AddressLease.SECONDS_MAX,
                    "a restart within %d s",
                    seconds);
        }
    }

    /** What operators ask for. */
    sealed interface Order {
        /** Give these groups to the other node; the scope is from this node's viewpoint. */
        record Standby(Holdings scope) implements Order {}

        /** Take these groups from the other node; all, local, foreign or failback. */
        record Takeover(String scope) implements Order {}

        /**
         * Move one group to one node, where each moves by itself.
         *
         * @param left how long it should stay there; zero means for ever
         */
        record Move(GroupName group, NodeName to, Duration left, String reason) implements Order {}

        /** What failed here with that group is repaired, and counts no more. */
        record Clear(GroupName group) implements Order {}

        /**
         * Switch a cluster-wide setting on or off.
         *
         * @param target a group or node as typed; empty for the cluster, or for this node
         * @param time after which it ends by itself
         * @param setAt Unix seconds
         */
        record Administer(
                AdminSetting.Kind kind,
                String target,
                boolean on,
                Optional<Duration> time,
                String user,
                long setAt)
                implements Order {}

        /** Reset that node now, whether it is heard or not. */
        record Fence(NodeName node) implements Order {}

        /** That node is off for sure, although its reset was not confirmed. */
        record ConfirmFence(NodeName node) implements Order {}
    }
}
