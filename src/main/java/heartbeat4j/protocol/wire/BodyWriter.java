package heartbeat4j.protocol.wire;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Writes a message's type, destination and type-specific fields in Heartbeat's order. */
final class BodyWriter {
  private final List<Field> fields;
  private final Optional<NodeName> destination;

  private BodyWriter(Optional<NodeName> destination, List<Field> fields) {
    this.destination = destination;
    this.fields = fields;
  }

  static String messageType(Body body) {
    return switch (body) {
      case Body.Status _ -> "status";
      case Body.Ack _ -> "NS_ackmsg";
      case Body.Retransmit _ -> "NS_rexmit";
      case Body.CannotRetransmit _ -> "NS_nak_rexmit";
      case Body.PingStatus _ -> "NS_st";
      case Body.RequestNodes _ -> "reqnodes";
      case Body.ReplyNodes _ -> "repnodes";
      case Body.Starting _ -> "starting";
      case Body.ResourceReport _ -> "resource";
      case Body.AskResources _ -> "ask_resources";
      case Body.TakeoverRequest _ -> "hb_takeover";
      case Body.MoveRequest _ -> "h4j_move";
      case Body.ClearRequest _ -> "h4j_clear";
      case Body.CommandAnswer _ -> "h4j_cleared";
      case Body.ShutdownDone _ -> "shutdone";
      case Body.FenceReport _ -> "stonith";
      case Body.GroupRequest _ -> "ip-request";
      case Body.GroupRequestAnswer _ -> "ip-request-resp";
      case Body.ClientQuery _ -> "query-cstatus";
      case Body.ClientAnswer _ -> "respond-cstatus";
      case Body.Custom(String type) -> type;
      case Body.Unreadable(String type, _) -> type;
    };
  }

  static void write(Body body, Optional<NodeName> destination, List<Field> fields) {
    BodyWriter writer = new BodyWriter(destination, fields);
    String type = messageType(body);
    switch (body) {
      case Body.ReplyNodes reply ->
          writer.addDestination().addText("t", type).writeNodeLists(reply);
      case Body.CannotRetransmit(long sequence, String info) ->
          writer
              .addText("t", type)
              .addHex("firstseq", sequence)
              .addDestination()
              .addText("info", info);
      case Body.Status _,
          Body.Ack _,
          Body.Retransmit _,
          Body.PingStatus _,
          Body.RequestNodes _,
          Body.Starting _,
          Body.ResourceReport _,
          Body.AskResources _,
          Body.TakeoverRequest _,
          Body.MoveRequest _,
          Body.ShutdownDone _,
          Body.FenceReport _,
          Body.GroupRequest _,
          Body.GroupRequestAnswer _,
          Body.ClientQuery _,
          Body.ClientAnswer _,
          Body.ClearRequest _,
          Body.CommandAnswer _,
          Body.Custom _,
          Body.Unreadable _ ->
          writer.addText("t", type).addDestination().writeBody(body);
    }
  }

  /** Writes the type-specific fields that follow {@code t} and {@code dest}. */
  private void writeBody(Body body) {
    switch (body) {
      case Body.Status status -> writeStatus(status);
      case Body.Ack(long sequence) -> addHex("ackseq", sequence);
      case Body.Retransmit(long first, long last) ->
          // Decimal, unlike all other sequence numbers.
          addText("firstseq", Long.toString(first)).addText("lastseq", Long.toString(last));
      case Body.CannotRetransmit(long sequence, String info) ->
          addHex("firstseq", sequence).addText("info", info);
      case Body.PingStatus(String state, String info) -> addText("st", state).addText("info", info);
      case Body.ReplyNodes nodes -> writeNodeLists(nodes);
      case Body.ResourceReport report -> writeResourceReport(report);
      case Body.AskResources(Holdings scope, Body.AskResources.Step step) ->
          addText("rsc_hold", scope.word()).addText("info", wireName(step));
      case Body.TakeoverRequest(String scope) -> addText("rsc_hold", scope);
      case Body.MoveRequest move -> {
        addText("group", move.group().text())
            .addText("to", move.to().text())
            .addHex("millis", move.left().toMillis())
            .addText("reason", move.reason());
        move.request().ifPresent(it -> addHex("request", it));
      }
      case Body.ClearRequest(long request, GroupName group) ->
          addHex("request", request).addText("group", group.text());
      case Body.CommandAnswer(long request, boolean accepted, String result) -> {
        addHex("request", request).addText("result", result);
        if (!accepted) {
          addFlag("refused", true);
        }
      }
      case Body.ShutdownDone _ -> addText("st", "dead");
      case Body.FenceReport(String node, String result) ->
          addText("node", node).addText("result", result);
      case Body.GroupRequest(String group) -> addText("ipaddr", group);
      case Body.GroupRequestAnswer(String group, String weOwn, String ok) ->
          addText("ipaddr", group).addText("weown", weOwn).addText("ok", ok);
      case Body.ClientQuery(String client, String requester) ->
          addText("cn", client).addText("from_id", requester);
      case Body.ClientAnswer(String client, String requester, String state) ->
          addText("result", "OK")
              .addText("cn", client)
              .addText("to_id", requester)
              .addText("cs", state);
      case Body.RequestNodes _, Body.Starting _, Body.Custom _, Body.Unreadable _ -> {}
    }
  }

  private void writeStatus(Body.Status status) {
    addText("st", status.state());
    status.deadtimeMillis().ifPresent(dt -> addHex("dt", dt));
    if (status.protocol()) {
      addText("protocol", "1");
    }
    status.claim().ifPresent(this::writeClaim);
    status.addresses().lease().ifPresent(seconds -> addText("h4j_lease", "" + seconds));
    if (status.addresses().probes()) {
      addText("h4j_asks", "1");
    }
    HealthFields.write(status.health(), fields);
    status.ownership().ifPresent(ownership -> OwnershipFields.write(ownership, fields));
    FenceFields.write(status.fence(), fields);
    ConfigDigestFields.write(status.files(), fields);
    status.reception().ifPresent(reception -> ReceptionFields.write(reception, fields));
    status.admin().ifPresent(report -> AdminFields.write(report, fields));
    status.members().ifPresent(report -> MemberFields.write(report, fields));
    status.services().ifPresent(report -> ServiceFields.write(report, fields));
    status.change().ifPresent(report -> ChangeFields.write(report, fields));
  }

  private void writeResourceReport(Body.ResourceReport report) {
    addText("rsc_hold", report.holdings().word());
    if (report.full()) {
      addText("rtype", "full");
    }
    report.stable().ifPresent(stable -> addFlag("isstable", stable));
    if (!report.info().isEmpty()) {
      addText("info", report.info());
    }
    report.claim().ifPresent(this::writeClaim);
  }

  private void writeClaim(Body.Claim claim) {
    addText("h4j_hold", claim.holdings().word());
    addFlag("h4j_stable", claim.stable());
    addHex("h4j_heard", claim.heard().number());
    addHex("h4j_beat", claim.acknowledged());
  }

  private void writeNodeLists(Body.ReplyNodes reply) {
    addText("nodelist", formatNodeList(reply.nodes()));
    // A list must not be empty on the wire.
    addText("delnodelist", reply.deleted().isEmpty() ? " " : formatNodeList(reply.deleted()));
  }

  private static String formatNodeList(List<String> nodes) {
    StringBuilder list = new StringBuilder();
    for (String node : nodes) {
      check(NodeLists.isValidEntry(node), "node \"%s\" in a list of nodes", node);
      list.append(node).append(' ');
    }
    return list.toString();
  }

  static String wireName(Body.AskResources.Step step) {
    return step.name().toLowerCase(Locale.ROOT);
  }

  private BodyWriter addDestination() {
    destination.ifPresent(node -> addText("dest", node.text()));
    return this;
  }

  private BodyWriter addText(String name, String value) {
    fields.add(Field.text(name, value));
    return this;
  }

  private BodyWriter addHex(String name, long value) {
    return addText(name, Long.toHexString(value));
  }

  private void addFlag(String name, boolean value) {
    addText(name, value ? "1" : "0");
  }
}
