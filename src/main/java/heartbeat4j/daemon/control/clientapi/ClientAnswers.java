package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.status.LinkStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.wire.Field;
import heartbeat4j.protocol.wire.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Answers client queries about nodes, links, parameters and resources, in Heartbeat's format. */
final class ClientAnswers {
  static final String OK = "OK";
  static final String MORE = "ok/more";
  static final String BAD_REQUEST = "badreq";
  static final String INVALID = "EINVAL";

  private static final String NO_NODE = "no query node name found";

  private final ClientApiContext daemon;

  ClientAnswers(ClientApiContext daemon) {
    this.daemon = daemon;
  }

  /** Returns one reply, or one per node or link; empty if the request is not a query. */
  Optional<List<ClientMessage>> answer(String kind, ClientMessage request) {
    return Optional.ofNullable(
        switch (kind) {
          case "nodelist" -> answerNodeList();
          case "nodestatus" -> answerNodeProperty(kind, request, "st", node -> node.state().text());
          case "nodetype" ->
              answerNodeProperty(kind, request, "nodetype", node -> node.type().text());
          case "nodeweight" -> answerNodeProperty(kind, request, "weight", this::nodeWeight);
          case "nodesite" -> answerNodeProperty(kind, request, "site", this::nodeSite);
          case "numnodes" -> answerNodeCount();
          case "iflist" -> answerLinkList(request);
          case "ifstatus" -> answerLinkStatus(request);
          case "getparm" -> answerParameter(request);
          case "getrsc" -> answerHeldResources();
          case "getuuid" -> answerUuidOfNode(request);
          case "getnodename" -> answerNameOfUuid(request);
          default -> null;
        });
  }

  static ClientMessage ok(String kind, String... namesAndValues) {
    return newReply(kind, namesAndValues).with("result", OK);
  }

  static ClientMessage badRequest(String kind, String reason) {
    ClientMessage reply = newReply(kind).with("result", BAD_REQUEST);
    return reason.isEmpty() ? reply : reply.with("info", reason);
  }

  static ClientMessage newReply(String kind, String... namesAndValues) {
    List<Field> fields = new ArrayList<>();
    fields.add(Field.text("t", ClientMessage.RESPONSE));
    fields.add(Field.text("reqtype", kind));
    fields.addAll(ClientMessage.of(namesAndValues).fields());
    return new ClientMessage(fields);
  }

  private List<ClientMessage> answerNodeList() {
    List<ClientMessage> replies = new ArrayList<>();
    for (StatusDocument.Node node : daemon.status().nodes()) {
      replies.add(
          newReply(
              "nodelist",
              "node",
              node.name(),
              "nodetype",
              node.type().text(),
              "st",
              node.state().text()));
    }
    return withResultCodes(replies);
  }

  /** Marks every reply but the last with "ok/more". */
  private static List<ClientMessage> withResultCodes(List<ClientMessage> replies) {
    List<ClientMessage> all = new ArrayList<>();
    for (ClientMessage reply : replies) {
      all.add(reply.with("result", all.size() == replies.size() - 1 ? OK : MORE));
    }
    return all;
  }

  private Optional<StatusDocument.Node> requestedNode(ClientMessage request) {
    return request.text("node").flatMap(name -> daemon.status().findNode(name));
  }

  private List<ClientMessage> answerNodeProperty(
      String kind,
      ClientMessage request,
      String field,
      Function<StatusDocument.Node, String> value) {
    return List.of(
        requestedNode(request)
            .map(node -> ok(kind, field, value.apply(node)))
            .orElseGet(() -> badRequest(kind, INVALID)));
  }

  private String nodeWeight(StatusDocument.Node node) {
    return Integer.toString(daemon.weight(NodeName.of(node.name())));
  }

  private String nodeSite(StatusDocument.Node node) {
    return daemon.site(NodeName.of(node.name()));
  }

  private List<ClientMessage> answerNodeCount() {
    long normal = daemon.status().nodes().stream().filter(node -> !node.isPingNode()).count();
    return List.of(ok("numnodes", "numnodes", Long.toString(normal)));
  }

  private List<ClientMessage> answerLinkList(ClientMessage request) {
    return requestedNode(request)
        .map(node -> withResultCodes(node.links().stream().map(ClientAnswers::linkReply).toList()))
        .orElseGet(() -> List.of(badRequest("iflist", INVALID)));
  }

  private static ClientMessage linkReply(StatusDocument.Link link) {
    return newReply("iflist", "ifname", link.name(), "st", link.state().text());
  }

  private List<ClientMessage> answerLinkStatus(ClientMessage request) {
    String wanted = request.text("ifname").orElse("");
    return List.of(
        requestedNode(request)
            .flatMap(node -> linkState(node, wanted))
            .map(state -> ok("ifstatus", "st", state))
            .orElseGet(() -> badRequest("ifstatus", INVALID)));
  }

  /** As in Heartbeat, a link that leads only to other members is dead for this one. */
  private Optional<String> linkState(StatusDocument.Node node, String name) {
    Predicate<StatusDocument.Link> named = link -> link.name().equals(name);
    Optional<String> state =
        node.links().stream().filter(named).findFirst().map(link -> link.state().text());
    boolean leadsElsewhere =
        state.isEmpty()
            && !node.isPingNode()
            && daemon.status().nodes().stream()
                .anyMatch(it -> it.self() && it.links().stream().anyMatch(named));
    return leadsElsewhere ? Optional.of(OpenEnum.textOf(LinkStatus.DEAD)) : state;
  }

  private List<ClientMessage> answerParameter(ClientMessage request) {
    Optional<String> name = request.text("pname");
    if (name.isEmpty()) {
      return List.of(badRequest("getparm", INVALID));
    }
    Optional<String> value =
        name.get().equals("hbversion")
            ? Optional.of(daemon.greeting().version().split(" ", 2)[0])
            : daemon.parameter(name.get());
    return List.of(value.map(text -> ok("getparm", "pvalue", text)).orElseGet(() -> ok("getparm")));
  }

  private List<ClientMessage> answerHeldResources() {
    if (!daemon.managesResources()) {
      return List.of(
          badRequest("getrsc", "Resource is managed by crm. Use crm tool to query resource"));
    }
    StatusDocument status = daemon.status();
    return List.of(
        ok("getrsc", "rsc_hold", status.settled() ? status.holdings().text() : "transition"));
  }

  private List<ClientMessage> answerUuidOfNode(ClientMessage request) {
    Optional<String> name = request.text("queryname");
    if (name.isEmpty()) {
      return List.of(badRequest("getuuid", NO_NODE));
    }
    Optional<NodeUuid> uuid =
        daemon
            .status()
            .findNode(name.get())
            .map(node -> daemon.uuid(NodeName.of(node.name())))
            .filter(NodeUuid::isKnown);
    List<Field> fields = new ArrayList<>(newReply("getuuid").fields());
    uuid.ifPresent(known -> fields.add(Field.binary("queryuuid", known.bytes())));
    return List.of(new ClientMessage(fields).with("result", OK));
  }

  private List<ClientMessage> answerNameOfUuid(ClientMessage request) {
    Optional<Field.Value> field = request.field("queryuuid");
    if (!(field.orElse(null) instanceof Field.Binary(Octets octets))
        || octets.length() != NodeUuid.BYTES) {
      return List.of(badRequest("getnodename", NO_NODE));
    }
    NodeUuid wanted = NodeUuid.of(octets.bytes());
    return List.of(
        daemon.status().nodes().stream()
            .filter(node -> !node.isPingNode())
            .map(StatusDocument.Node::name)
            .filter(name -> daemon.uuid(NodeName.of(name)).equals(wanted))
            .findFirst()
            .map(name -> ok("getnodename", "queryname", name))
            .orElseGet(() -> ok("getnodename")));
  }
}
