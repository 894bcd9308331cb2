package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.AddressReport;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Reads the type-specific fields of a message; an unknown type becomes a custom message. */
final class BodyReader {
  private static final List<String> STEPS =
      Arrays.stream(Body.AskResources.Step.values()).map(BodyWriter::wireName).toList();

  private BodyReader() {}

  static Body read(String type, FieldMap map) {
    return switch (type) {
      case "status" -> readStatus(map);
      case "NS_ackmsg" -> new Body.Ack(map.requiredHex("ackseq"));
      case "NS_rexmit" -> readRetransmit(map);
      case "NS_nak_rexmit" ->
          new Body.CannotRetransmit(
              map.requiredHex("firstseq"), map.optionalText("info").orElse(""));
      case "NS_st" ->
          new Body.PingStatus(map.requiredText("st"), map.optionalText("info").orElse(""));
      case "reqnodes" -> new Body.RequestNodes();
      case "repnodes" ->
          new Body.ReplyNodes(
              NodeLists.parse(map.requiredText("nodelist")),
              NodeLists.parse(map.optionalText("delnodelist").orElse("")));
      case "starting" -> new Body.Starting();
      case "resource" -> readResourceReport(map);
      case "ask_resources" ->
          new Body.AskResources(map.requiredHoldings("rsc_hold"), readAskResourcesStep(map));
      case "hb_takeover" -> new Body.TakeoverRequest(map.requiredText("rsc_hold"));
      case "h4j_move" -> readMove(map);
      case "h4j_clear" ->
          new Body.ClearRequest(
              map.requiredHex("request"), new GroupName(map.requiredNonEmptyText("group")));
      case "h4j_cleared" ->
          new Body.CommandAnswer(
              map.requiredHex("request"),
              !map.optionalFlag("refused").orElse(false),
              map.requiredText("result"));
      case "shutdone" -> readShutdownDone(map);
      case "stonith" -> new Body.FenceReport(map.requiredText("node"), map.requiredText("result"));
      case "ip-request" -> new Body.GroupRequest(map.requiredText("ipaddr"));
      case "ip-request-resp" ->
          new Body.GroupRequestAnswer(
              map.requiredText("ipaddr"),
              map.optionalText("weown").orElse(""),
              map.optionalText("ok").orElse(""));
      case "query-cstatus" ->
          new Body.ClientQuery(map.requiredText("cn"), map.requiredText("from_id"));
      case "respond-cstatus" -> readClientAnswer(map);
      default -> new Body.Custom(type);
    };
  }

  private static Body readStatus(FieldMap map) {
    String state = map.requiredText("st");
    var deadtime = map.optionalHex("dt");
    // Only its presence matters, as in Heartbeat 3; any value means flow control.
    boolean protocol = map.optionalText("protocol").isPresent();
    return new Body.Status(
        state,
        deadtime,
        protocol,
        readClaim(map),
        OwnershipFields.read(map),
        new AddressReport(readLease(map), map.optionalFlag("h4j_asks").orElse(false)),
        HealthFields.read(map),
        FenceFields.read(map),
        ConfigDigestFields.read(map),
        ReceptionFields.read(map),
        AdminFields.read(map),
        MemberFields.read(map),
        ServiceFields.read(map),
        ChangeFields.read(map));
  }

  private static OptionalInt readLease(FieldMap map) {
    if (!map.has("h4j_lease")) {
      return OptionalInt.empty();
    }
    long seconds = map.requiredDecimal("h4j_lease");
    if (seconds < 1 || seconds > AddressLease.SECONDS_MAX) {
      map.recordError("h4j_lease=" + seconds + " is out of range");
      return OptionalInt.empty();
    }
    return OptionalInt.of((int) seconds);
  }

  private static Body readRetransmit(FieldMap map) {
    long first = map.requiredDecimal("firstseq");
    long last = map.requiredDecimal("lastseq");
    if (last < first) {
      map.recordError("lastseq=" + last + " is below firstseq=" + first);
    }
    return new Body.Retransmit(first, last);
  }

  private static Body readResourceReport(FieldMap map) {
    return new Body.ResourceReport(
        map.requiredHoldings("rsc_hold"),
        map.consumeIfEquals("rtype", "full"),
        map.optionalFlag("isstable"),
        map.optionalText("info").orElse(""),
        readClaim(map));
  }

  private static Optional<Body.Claim> readClaim(FieldMap map) {
    if (!map.has("h4j_hold") && !map.has("h4j_stable") && !map.has("h4j_heard")) {
      return Optional.empty();
    }
    Holdings holdings = map.requiredHoldings("h4j_hold");
    map.requiredText("h4j_stable");
    boolean stable = map.optionalFlag("h4j_stable").orElse(false);
    Generation ackedGeneration = new Generation(map.requiredHex("h4j_heard"));
    long ackedSequence = map.requiredHex("h4j_beat");
    return Optional.of(new Body.Claim(holdings, stable, ackedGeneration, ackedSequence));
  }

  private static Body.AskResources.Step readAskResourcesStep(FieldMap map) {
    String token = map.requiredOneOf("info", STEPS);
    for (Body.AskResources.Step step : Body.AskResources.Step.values()) {
      if (BodyWriter.wireName(step).equals(token)) {
        return step;
      }
    }
    return Body.AskResources.Step.NOT;
  }

  private static Body readMove(FieldMap map) {
    String group = map.requiredNonEmptyText("group");
    String to = map.requiredText("to");
    long remainingMillis = map.requiredHex("millis");
    if (!NodeName.isValid(to) || remainingMillis < 0) {
      map.recordError("to or millis is malformed");
      return new Body.Custom("h4j_move");
    }
    return new Body.MoveRequest(
        new GroupName(group),
        NodeName.of(to),
        Duration.ofMillis(remainingMillis),
        map.optionalText("reason").orElse(""),
        map.optionalHex("request"));
  }

  private static Body readShutdownDone(FieldMap map) {
    map.consumeIfEquals("st", "dead");
    return new Body.ShutdownDone();
  }

  private static Body readClientAnswer(FieldMap map) {
    map.consumeIfEquals("result", "OK");
    return new Body.ClientAnswer(
        map.requiredText("cn"), map.requiredText("to_id"), map.requiredText("cs"));
  }
}
