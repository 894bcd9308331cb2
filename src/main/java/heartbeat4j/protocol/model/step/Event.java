package heartbeat4j.protocol.model.step;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.BuiltInAddresses;
import heartbeat4j.protocol.model.resource.DrbdState;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.HostProblem;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An input of the core: everything that it reacts to arrives as one of these. */
public sealed interface Event {
  /** The time of {@code Node.wakeAt()} has come; delivered only after all queued input. */
  record TimePassed() implements Event {}

  /**
   * A correctly signed message was received.
   *
   * @param sender the packet's source IP address, if known
   */
  record MessageArrived(Message message, LinkName link, Optional<String> sender) implements Event {
    public MessageArrived(Message message, LinkName link) {
      this(message, link, Optional.empty());
    }
  }

  /**
   * A ping node or a tie-breaker answered.
   *
   * @param echo the extra fields of the request, echoed in the reply
   */
  record PingReplied(NodeName node, List<Message.Text> echo) implements Event {
    public PingReplied {
      echo = List.copyOf(echo);
    }
  }

  /**
   * A probe has found evidence about the host of a silent peer.
   *
   * @param detail the value for the evidence's message; may be empty
   */
  record HostSeen(NodeName node, HostEvidence evidence, String detail) implements Event {
    /** Whether it affects only messages for operators. Another key can prolong the startup wait. */
    public boolean isOnlyDiagnostic() {
      return evidence != HostEvidence.OTHER_KEY;
    }
  }

  /** Whether no link can send, because the host names of the peers do not resolve. */
  record LinksUnresolved(boolean unresolved) implements Event {}

  /** A local heartbeat link has lost or regained its carrier. */
  record CarrierChanged(LinkName link, boolean present) implements Event {}

  /**
   * The implicit health checks of the local interfaces that carry virtual IPs, or would carry them:
   * one check per interface, for the groups that use it.
   */
  record AddressInterfaces(List<Check> checks) implements Event {
    public AddressInterfaces {
      checks = List.copyOf(checks);
    }
  }

  /** Sent first in each generation, and after each reload. */
  record ChangeLoaded(LoadedChange change) implements Event {}

  /** Sent on each change; until the first one, all addresses are handled by their scripts. */
  record AddressesBuiltIn(BuiltInAddresses addresses) implements Event {}

  /**
   * A health check has returned a result.
   *
   * @param words the details, for operators; may be empty
   * @param expected the failure is part of normal operation, so it is reported as no fault
   */
  record CheckFinished(CheckName name, boolean good, String words, boolean expected)
      implements Event {
    public CheckFinished(CheckName name, boolean good, String words) {
      this(name, good, words, /* expected= */ false);
    }
  }

  /** A health check could not run, for example because its program is missing. */
  record CheckNotRun(CheckName name, String detail) implements Event {}

  /** A reload has changed what these checks and monitors test, which is not part of the policy. */
  record ChecksReplaced(List<CheckName> checks, List<Monitor> monitors) implements Event {}

  /** The result of a health check that needs no directive, and exists only while it fails. */
  record BuiltInCheck(Check check, boolean good, String reason) implements Event {}

  /**
   * The daemon has examined what the core cannot see, such as devices and files.
   *
   * @param unprepared the groups for whose start something is missing on this host
   * @param held the groups whose disk has a holder that their stop would not end
   */
  record HostExamined(Optional<HostProblem> problem, Set<GroupName> unprepared, Set<GroupName> held)
      implements Event {
    public static final HostExamined HEALTHY =
        new HostExamined(Optional.empty(), Collections.emptySet(), Collections.emptySet());
  }

  /** The DRBD resources that groups need here; empty if their state cannot be read. */
  record DrbdSampled(List<DrbdState> states) implements Event {}

  /** The failback window has opened or closed. */
  record FailbackWindow(boolean open) implements Event {}

  /** One or more scripts have ended; a single step handles them all. */
  sealed interface ScriptEnds extends Event {
    List<ScriptFinished> all();
  }

  /**
   * A script ended, or was killed at its limit.
   *
   * @param refused it was not run at all, as when another host has the address
   */
  record ScriptFinished(JobId job, ScriptResult result, boolean refused) implements ScriptEnds {
    public ScriptFinished(JobId job, ScriptResult result) {
      this(job, result, /* refused= */ false);
    }

    @Override
    public List<ScriptFinished> all() {
      return List.of(this);
    }
  }

  /** Several scripts have ended together, as with a batch of addresses. */
  record ScriptsFinished(List<ScriptFinished> all) implements ScriptEnds {
    public ScriptsFinished {
      all = List.copyOf(all);
    }
  }

  /**
   * An address of the group has disappeared from its interface.
   *
   * @param how the cause, as a sentence
   * @param expired its lease ran out; otherwise an operator may have removed it on purpose
   */
  record AddressLost(GroupName group, String address, String how, boolean expired)
      implements Event {}

  /** Whether ntpd waits for a pause between lease renewals, in order to bind a new address. */
  record AddressScanPending(boolean pending) implements Event {}

  /**
   * The cause of the group's last failed start is resolved; repeated until the group starts.
   *
   * @param reason a sentence
   */
  record StartUnblocked(GroupName group, String reason) implements Event {}

  /** A fencing attempt has ended or was aborted. */
  record FenceFinished(FenceId attempt, FenceResult result) implements Event {}

  /** The fence device reports a peer as off, so the startup wait need not outlast initdead. */
  record PeerReportedOff(NodeName node) implements Event {}

  /** The result of an {@link Action.FeedWatchdog}. */
  sealed interface WatchdogReport extends Event {}

  /**
   * The device runs, perhaps with another timeout than the requested one.
   *
   * @param pipe a named pipe stands in for the device
   */
  record WatchdogFed(int requestedSeconds, int actualSeconds, boolean pipe)
      implements WatchdogReport {}

  /** The device cannot be opened or written, or its timeout is unknown. */
  record WatchdogFailed(String reason) implements WatchdogReport {}

  /** An operator has issued a command. */
  record CommandReceived(RequestId request, OperatorCommand command) implements Event {}

  /** A local script wrote a message to the FIFO; the first field is the type. */
  record ScriptMessage(List<Message.Text> texts) implements Event {
    public ScriptMessage {
      texts = List.copyOf(texts);
    }
  }

  /** The client programs that are now signed on; their names are unique. */
  record ClientsChanged(List<String> names) implements Event {
    public ClientsChanged {
      names = List.copyOf(names);
    }
  }

  /** A client program queries whether that client is signed on to another node. */
  record ClientQueried(NodeName node, String client, String asker) implements Event {}

  /** The configuration was reloaded; anything but the node list may have changed. */
  record PolicyChanged(Policy policy) implements Event {}

  /**
   * A reload with another node list is about to replace this generation, which must first notice a
   * stall and the votes that have expired since its last step.
   */
  record NodeListChanging() implements Event {}

  /** A shutdown of the daemon was requested. */
  record ShutdownRequested(String reason) implements Event {}

  /**
   * An operator requests a planned restart: this daemon exits with all resources running, and the
   * peers wait for the next one.
   *
   * @param seconds the longest time that they wait
   */
  record RestartRequested(RequestId request, int seconds) implements Event {
    /** It is refused unless this node is settled and acknowledged within this time. */
    public static final Duration TIMEOUT = Duration.ofSeconds(15);

    public RestartRequested {
      check(1 <= seconds && seconds <= AddressLease.SECONDS_MAX, "a restart within %d s", seconds);
    }
  }

  /** The command that requested the restart has ended, so it will not start the next daemon. */
  record RestartWithdrawn(RequestId request) implements Event {}

  /** An operator command. */
  sealed interface OperatorCommand {
    /** Give these groups to the other node; the scope is from this node's viewpoint. */
    record Standby(Holdings scope) implements OperatorCommand {}

    /** Take these groups from the other node; all, local, foreign or failback. */
    record Takeover(String scope) implements OperatorCommand {}

    /**
     * Move one group to a node; for groups that are owned separately.
     *
     * @param left how long the group should stay there; zero means indefinitely
     */
    record Move(GroupName group, NodeName to, Duration left, String reason)
        implements OperatorCommand {}

    /** Clear the group's recorded failures on all nodes. */
    record Clear(GroupName group) implements OperatorCommand {
      /** After this time, the reply names the peers that have not answered. */
      public static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    }

    /**
     * Switch a cluster-wide setting on or off.
     *
     * @param target a group or node as typed; empty for the cluster, or for this node
     * @param time after which the setting expires
     * @param setAt Unix seconds
     */
    record Administer(
        AdminSetting.Kind kind,
        String target,
        boolean on,
        Optional<Duration> time,
        String user,
        long setAt)
        implements OperatorCommand {}

    /** Fence that node now, even if its heartbeats arrive. */
    record Fence(NodeName node) implements OperatorCommand {}

    /** The operator confirms that the node is off, although fencing did not report success. */
    record ConfirmFence(NodeName node) implements OperatorCommand {}

    /** Put the settings in ha.cf into force without the agreement of the other nodes. */
    record AcceptMembers() implements OperatorCommand {}
  }
}
