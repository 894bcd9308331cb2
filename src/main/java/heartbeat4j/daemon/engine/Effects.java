package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.NewerChange;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import heartbeat4j.protocol.wire.Field;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * The side effects that the engine can request; the daemon and the simulator each implement them.
 * No method has a default, so that the compiler finds an implementation that lacks one.
 */
public interface Effects {
  /** Sends a complete packet on all network links. */
  void transmit(byte[] packet);

  /**
   * Sends a packet to one host, unless {@link #transmit} already reaches it on that link.
   *
   * @param address the source of a packet that has arrived on the link
   */
  void transmitToUnlisted(LinkName link, String address, byte[] packet);

  /**
   * Sends the unsigned body of the same message on the serial links, which need no segments.
   *
   * @param background it is a retransmission or has no sequence number
   */
  void transmitSerial(byte[] body, boolean heartbeat, boolean background);

  /** Sends a packet to a ping node; the reply goes to {@link Engine#onPingReply}. */
  void ping(NodeName node, byte[] packet);

  /**
   * Runs a resource script; the result goes to {@link Engine#onScriptFinished}. The group is marked
   * as running before a start.
   */
  void runScript(Action.RunScript job);

  /** Aborts that call, unless it has ended; its result is delivered as usual. */
  void abortScript(JobId job);

  /**
   * Performs the action. The result of a fence goes to {@link Engine#onFenceFinished}, even if the
   * attempt is cancelled, and that of a feed to {@link Engine#onWatchdogReport}.
   */
  void perform(Action.HostAction action);

  /** The daemon is about to exit and must not disarm the watchdog. */
  void keepWatchdogArmed();

  /** The generations last stored by this daemon or a previous one. */
  SortedMap<NodeName, Generation> storedPeerGenerations();

  /** The state last stored, with the elapsed time subtracted from its timed settings. */
  AdminState storedAdminState();

  /** The change last stored by this daemon or a previous one. */
  Optional<NewerChange> storedNewerChange();

  /** The wait that a former daemon has stored. */
  TakeoverWaits storedTakeoverWait();

  /** The state last stored by this daemon or a previous one. */
  MemberState storedMembers();

  /** Keeps the state for the next daemon; a reboot discards it. */
  void storeRestartState(RestartState state);

  /** Removes and returns the state that the directly preceding daemon has left. */
  Optional<RestartState> takeRestartState();

  /**
   * Called after each heartbeat of this node, which permits renewing its virtual IPs.
   *
   * @param lease their lifetime from now, in seconds; empty for unlimited
   */
  void onHeartbeatSent(OptionalInt lease);

  /** Executes everything that concerns virtual IPs, including their jobs. */
  AddressEffects addressEffects();

  /** The membership table after each heartbeat; not to be kept or read on other threads. */
  void observePeers(List<Peer> peers);

  /** The host's own heartbeat fields, sent in addition to those of the core. */
  List<Message.Text> extraHeartbeatFields();

  /**
   * Runs the rc.d handler of this type, if there is one, with the message's fields.
   *
   * @param ownState init, up or active
   */
  void runHandler(String type, List<Message.Text> fields, String ownState);

  /**
   * Passes a message on to client programs.
   *
   * @param message evaluated only if a client is listening
   * @param changed false for messages that only clients which subscribed to everything receive
   */
  void notifyClients(Supplier<List<Field>> message, boolean changed);

  /** Observes a step of the core, before its actions are performed. */
  void onStep(Moment now, Event input, List<StateChange> changes, List<Action> actions);

  /** Handles a peer's message from {@link Engine#sendOutOfBand}; it may be a replay. */
  void onOutOfBandMessage(Message message);

  void log(Notice notice);

  /** A packet was dropped; the text holds no secret. */
  void onPacketDropped(LinkName link, DropReason reason, String text);

  /** A generation above the floor and every earlier one, stored durably; empty on failure. */
  Optional<Generation> allocateNextGeneration(Generation floor);

  /** Unix seconds; no timeout depends on it. */
  long wallSeconds();

  /** The first line of /proc/loadavg. */
  String loadAverage();

  /**
   * Exits the process and leaves all resources running.
   *
   * @param until when the leases of the virtual IPs are to expire
   */
  void exitLeavingResourcesRunning(Moment until);

  /** Exits the process after all groups are released. */
  void exit(String reason);
}
