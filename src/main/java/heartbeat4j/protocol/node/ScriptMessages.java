package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.heartbeat3.Ipfail;
import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Roster;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.ownership.MoveCommands;
import heartbeat4j.protocol.placement.MoveReason;
import heartbeat4j.protocol.resources.ResourceTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Validates the messages that local scripts send, and dispatches those of all nodes' scripts. */
final class ScriptMessages {
  /** Fields that the daemon sets itself in a message that a script sends. */
  private static final List<String> OWN_FIELDS =
      List.of("t", "src", "srcuuid", "seq", "hg", "ts", "ld", "ttl", "auth", "dest");

  private final NodeName self;
  private final Transmitter transmitter;
  private final Outbox outbox;
  private final Membership membership;
  private final Roster roster;
  private final ResourceTable resources;
  private final MoveCommands ownership;
  private final Ipfail ipfail;

  ScriptMessages(
      NodeName self,
      Transmitter transmitter,
      Outbox outbox,
      Membership membership,
      Roster roster,
      ResourceTable resources,
      MoveCommands ownership,
      Ipfail ipfail) {
    this.self = self;
    this.transmitter = transmitter;
    this.outbox = outbox;
    this.membership = membership;
    this.roster = roster;
    this.resources = resources;
    this.ownership = ownership;
    this.ipfail = ipfail;
  }

  /** Handles a local script's message: a request to this node, or a message for other nodes. */
  void onLocalMessage(Moment now, List<Message.Text> texts) {
    String type = Message.findFieldValue(texts, "t").orElse("");
    CommandResult result =
        switch (type) {
          case "ask_resources" ->
              Holdings.parseTakeoverScope(Message.findFieldValue(texts, "rsc_hold").orElse("all"))
                  .map(scope -> handleStandbyRequest(scope, texts))
                  .orElse(CommandResult.refused("unknown resource set"));
          case "hb_takeover" ->
              ownership.requestTakeover(Message.findFieldValue(texts, "rsc_hold").orElse("all"));
          case "resource" -> handleResourceReport(texts);
          case "starting", "status", "shutdone", "reqnodes", "repnodes" ->
              CommandResult.refused("only the daemon may send this message type");
          case "ip-request-resp" -> handleGroupResponse(now, texts);
          default -> {
            sendForScript(now, type, texts);
            yield CommandResult.accepted();
          }
        };
    switch (result) {
      case CommandResult.Accepted _ -> ipfail.onScriptCommand(type);
      case CommandResult.Unchanged _ -> {}
      case CommandResult.Refused(String reason, _) ->
          outbox.log(WARN, "message [%s] ignored: %s".formatted(type, reason));
    }
  }

  private CommandResult handleStandbyRequest(Holdings scope, List<Message.Text> texts) {
    boolean failback = Message.findFieldValue(texts, "rsc_hold").orElse("").equals("failback");
    return Message.findFieldValue(texts, "info").orElse("").equals("me")
        ? ownership.beginHandover(
            failback ? Holdings.FOREIGN : scope, MoveReason.OPERATOR, "a local script requested it")
        : CommandResult.refused("scripts may only initiate a handover");
  }

  /** Handles the final message of mach_down; the daemon has taken over before that script ran. */
  private CommandResult handleResourceReport(List<Message.Text> texts) {
    boolean done = ownership.ownHoldings() == Holdings.ALL && ownership.isSettled();
    if (Message.findFieldValue(texts, "info").orElse("").equals("mach_down") && done) {
      outbox.log(INFO, "mach_down takeover complete.");
      return CommandResult.accepted();
    }
    return CommandResult.refused("only the daemon may report which resources this node holds");
  }

  /** To this node, it requests a group's start; to another, it reports the group's release. */
  private CommandResult handleGroupResponse(Moment now, List<Message.Text> texts) {
    if (!Message.findFieldValue(texts, "dest").equals(Optional.of(self.text()))) {
      sendForScript(now, "ip-request-resp", texts);
      return CommandResult.accepted();
    }
    String group = Message.findFieldValue(texts, "ipaddr").orElse("");
    return resources.claimsGroup(group)
        ? CommandResult.accepted()
        : CommandResult.refused(
            "group %s is not held here; take it with hb_takeover".formatted(group));
  }

  private void sendForScript(Moment now, String type, List<Message.Text> texts) {
    List<Message.Text> extra = new ArrayList<>(texts);
    extra.removeIf(field -> OWN_FIELDS.contains(field.name()));
    Optional<NodeName> to =
        Message.findFieldValue(texts, "dest").filter(NodeName::isValid).map(NodeName::of);
    NodeUuid toUuid = to.map(membership::uuidOf).orElse(NodeUuid.UNKNOWN);
    Message sent = transmitter.sendWithExtraFields(new Body.Custom(type), to, toUuid, extra);
    if (to.isEmpty() || to.get().equals(self)) {
      dispatch(now, type, sent);
    }
  }

  /** Handles a script's message from any node: a roster change, or input for a handler. */
  void dispatch(Moment now, String type, Message message) {
    if (Roster.isRosterChange(type)) {
      roster.applyChange(now, type, message.extra());
    } else {
      outbox.add(new Action.RunHandler(type, message));
    }
  }
}
