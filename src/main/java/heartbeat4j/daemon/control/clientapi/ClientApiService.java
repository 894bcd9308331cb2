package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.protocol.membership.Roster;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.wire.Field;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Serves client programs as Heartbeat does: signs them on, answers queries, forwards the messages
 * of named clients, and delivers cluster events. Everything here runs on the event loop's thread.
 */
public final class ClientApiService {
  private static final int SIGKILL = 9;
  private static final int SIGSTOP = 19;
  private static final int SIGNALS_MAX = 32;

  /** Peers act on these as if the daemon had sent them: "stonith" confirms a fencing. */
  private static final Pattern DAEMON_TYPES =
      Pattern.compile("stonith|ip-request(-resp)?|NS_.*|h4j_.*");

  private final ClientApiContext daemon;
  private final ClientAnswers answers;
  private final Map<ClientChannel, ClientProgram> clients = new LinkedHashMap<>();
  private final Deque<Deferred> deferredMessages = new ArrayDeque<>();
  private int nextGeneration;

  /** A deferred client message. The client's next message waits until this one is handled. */
  private record Deferred(ClientProgram client, ClientMessage message, Runnable done) {}

  public ClientApiService(ClientApiContext daemon) {
    this.daemon = daemon;
    this.answers = new ClientAnswers(daemon);
  }

  public void onConnected(ClientChannel channel) {
    clients.put(channel, new ClientProgram(channel, nextGeneration++));
  }

  /**
   * Handles a client's message, or defers it while the cluster links are congested.
   *
   * @param done called when the client's next message may be delivered
   */
  public void onMessage(ClientChannel channel, ClientMessage message, Runnable done) {
    ClientProgram client = clients.get(channel);
    if (client == null) {
      done.run(); // It was disconnected meanwhile.
      return;
    }
    boolean forCluster = client.isSignedOn() && !isRequest(message);
    if (forCluster && client.isNamed() && daemon.isCongested()) {
      deferredMessages.add(new Deferred(client, message, done));
      return;
    }
    deliverToSubscribers(message.fields(), ClientProgram.REQUESTS);
    if (!client.isSignedOn()) {
      signOn(client, message);
    } else if (forCluster) {
      sendToCluster(client, message);
    } else {
      handleRequest(client, message);
    }
    done.run();
  }

  private static boolean isRequest(ClientMessage message) {
    return message.type().equals(ClientMessage.REQUEST);
  }

  /** Handles deferred messages once the other nodes have caught up. */
  public void processDeferredMessages() {
    while (!deferredMessages.isEmpty() && !daemon.isCongested()) {
      Deferred deferred = deferredMessages.remove();
      onMessage(deferred.client().channel(), deferred.message(), deferred.done());
    }
  }

  /** Whether any message is deferred. */
  public boolean hasDeferredMessages() {
    return !deferredMessages.isEmpty();
  }

  private void signOn(ClientProgram client, ClientMessage request) {
    if (!isRequest(request) || !request.text("reqtype").orElse("").equals("signon")) {
      warn("%s was disconnected: its first message is not a sign-on".formatted(client));
      disconnectClient(client, "not signed on");
      return;
    }
    Optional<String> refusal =
        ClientSignOn.authorize(client, request, this::isClientOnline, daemon.permissions());
    if (refusal.isEmpty()) {
      client.markSignedOn();
      if (client.isNamed()) {
        // Before the answer, as Heartbeat's clients expect it.
        broadcastClientStatus(client, "join", "signon");
        daemon.publishClientNames(signedOnNames());
      }
      deliver(client, withGreeting(ClientAnswers.newReply("signon").with("result", "OK")));
      return;
    }
    String reason = refusal.get() + builtInClientHint(request.text("from_id").orElse(""));
    warn("%s may not sign on: %s".formatted(client, reason));
    ClientMessage reply = ClientAnswers.newReply("signon", "info", refusal.get());
    deliver(client, withGreeting(reply.with("result", ClientAnswers.BAD_REQUEST)));
    if (client.isNamed()) {
      deliver(client, clientStatusMessage(client, "leave", refusal.get()));
    }
    clients.remove(client.channel());
    client.channel().closeAfterFlush();
  }

  private String builtInClientHint(String name) {
    return daemon.builtInClients().contains(name)
        ? "; %s is built into heartbeat, so do not start it separately".formatted(name)
        : "";
  }

  private ClientMessage withGreeting(ClientMessage reply) {
    ClientApiContext.Greeting greeting = daemon.greeting();
    return reply
        .with("deadtime", Long.toHexString(greeting.deadtimeMillis()))
        .with("keepalive", Long.toHexString(greeting.keepaliveMillis()))
        .with("node", greeting.node())
        .with("hbversion", greeting.version())
        .with("pacemaker", greeting.pacemaker())
        .with("logfacility", Integer.toString(greeting.logFacility()));
  }

  private List<String> signedOnNames() {
    return clients.values().stream()
        .filter(client -> client.isSignedOn() && client.isNamed())
        .map(ClientProgram::id)
        .toList();
  }

  private void broadcastClientStatus(ClientProgram client, String state, String reason) {
    daemon.sendToCluster(clientStatusMessage(client, state, reason).textFields());
  }

  private ClientMessage clientStatusMessage(ClientProgram client, String state, String reason) {
    return ClientMessage.of(
        "t",
        ClientMessage.CLIENT_STATUS,
        "st",
        state,
        "from_id",
        client.id(),
        "to_id",
        client.id(),
        "src",
        daemon.greeting().node(),
        "info",
        reason,
        "client_gen",
        Integer.toString(client.generation()));
  }

  private void sendToCluster(ClientProgram client, ClientMessage message) {
    if (!client.isNamed()) {
      warn("%s was disconnected: only a named client may send".formatted(client));
      disconnectClient(client, "badclient");
      return;
    }
    if (daemon.builtInClients().contains(client.id())) {
      // A reload has enabled the built-in function; both must not make decisions.
      warn("%s was disconnected%s".formatted(client, builtInClientHint(client.id())));
      disconnectClient(client, "duplicate add request");
      return;
    }
    Optional<String> binary = message.firstNonTextFieldName();
    if (message.type().isEmpty() || binary.isPresent()) {
      String reason = binary.map(name -> "field " + name + " is not text").orElse("no type");
      warn("message [%s] of %s not sent: %s".formatted(message.type(), client, reason));
      return;
    }
    if (client.channel().credentials().uid() != 0 && isReservedForRoot(message)) {
      warn("message [%s] of %s not sent: only root may send it".formatted(message.type(), client));
      return;
    }
    daemon.sendToCluster(
        message
            .with("from_id", client.id())
            .with("to_id", client.id())
            .with("client_gen", Integer.toString(client.generation()))
            .textFields());
  }

  private static boolean isReservedForRoot(ClientMessage message) {
    return message.textFields().stream()
        .filter(field -> field.name().equals("t"))
        .map(Message.Text::value)
        .anyMatch(type -> Roster.isRosterChange(type) || DAEMON_TYPES.matcher(type).matches());
  }

  private void handleRequest(ClientProgram client, ClientMessage request) {
    String kind = request.text("reqtype").orElse("");
    String claimedId = request.text("from_id").or(() -> request.text("pid")).orElse("");
    if (kind.isEmpty() || claimedId.isEmpty()) {
      warn("request of %s not answered: it has no from_id, pid or reqtype".formatted(client));
      return;
    }
    if (!request.text("from_id").orElse("").equals(client.id())
        && !request.text("pid").orElse("").equals(Long.toString(client.pid()))) {
      warn("request [%s] of %s not answered: it is not [%s]".formatted(kind, client, claimedId));
      return;
    }
    Optional<List<ClientMessage>> replies = answers.answer(kind, request);
    if (replies.isPresent()) {
      replies.get().forEach(reply -> deliver(client, reply));
    } else {
      handleCommand(client, kind, request);
    }
  }

  private void handleCommand(ClientProgram client, String kind, ClientMessage request) {
    switch (kind) {
      case "signoff" -> disconnectClient(client, "signoff");
      case "clientstatus" -> handleClientStatus(client, request);
      case "setfilter" -> deliver(client, handleSetFilter(client, request));
      case "setsignal" -> deliver(client, handleSetSignal(client, request));
      // Ignored: the queue limit already exceeds what Heartbeat's clients request.
      case "set_sendqlen" -> {}
      default -> {
        warn("bad request [%s] of %s".formatted(kind, client));
        deliver(client, ClientAnswers.badRequest(kind, ""));
      }
    }
  }

  private void handleClientStatus(ClientProgram client, ClientMessage request) {
    Optional<String> wanted = request.text("cn");
    Optional<StatusDocument.Node> node =
        request.text("node").flatMap(name -> daemon.status().findNode(name));
    if (wanted.isEmpty() || node.isEmpty()) {
      deliver(client, ClientAnswers.badRequest("clientstatus", ClientAnswers.INVALID));
    } else if (node.get().self() || !node.get().state().is(NodeStatus.ACTIVE)) {
      boolean online = node.get().self() && isClientOnline(wanted.get());
      deliver(
          client,
          ClientAnswers.ok(
              "clientstatus", "subt", "respond-cstatus", "cs", online ? "online" : "offline"));
    } else {
      // The other node's answer is passed on to the client of this name.
      daemon.queryClientStatus(NodeName.of(node.get().name()), wanted.get(), client.id());
    }
  }

  private boolean isClientOnline(String id) {
    return daemon.builtInClients().contains(id)
        || clients.values().stream()
            .anyMatch(client -> client.isSignedOn() && client.id().equals(id));
  }

  private static ClientMessage handleSetFilter(ClientProgram client, ClientMessage request) {
    int bits = parseNumber(request.text("fmask"), 16);
    if ((bits & ClientProgram.EVERYTHING) == 0) {
      return ClientAnswers.badRequest("setfilter", ClientAnswers.INVALID);
    }
    boolean beyondEvents = (bits & ~ClientProgram.EVENTS) != 0;
    if (beyondEvents
        && client.filter() == ClientProgram.EVENTS
        && !client.maySubscribeToAllMessages()) {
      return ClientAnswers.badRequest("setfilter", "EPERM");
    }
    client.setFilter(bits);
    return ClientAnswers.ok("setfilter");
  }

  private static ClientMessage handleSetSignal(ClientProgram client, ClientMessage request) {
    int number = parseNumber(request.text("signal"), 10);
    if (request.text("signal").isEmpty()) {
      return ClientAnswers.badRequest("setsignal", "");
    }
    if (number < 0 || number >= SIGNALS_MAX || number == SIGKILL || number == SIGSTOP) {
      return ClientAnswers.badRequest("setsignal", ClientAnswers.INVALID);
    }
    client.setSignal(number);
    return ClientAnswers.ok("setsignal");
  }

  private static int parseNumber(Optional<String> text, int radix) {
    try {
      return Integer.parseInt(text.orElse(""), radix);
    } catch (NumberFormatException e) {
      return radix == 10 ? -1 : 0; // Neither is accepted.
    }
  }

  /** Delivers a message to its addressee, or to all subscribed clients if it has none. */
  public void deliverToSubscribers(Supplier<List<Field>> message, boolean isEvent) {
    if (clients.isEmpty()) {
      return;
    }
    deliverToSubscribers(message.get(), isEvent ? ClientProgram.EVENTS : ClientProgram.UNCHANGED);
  }

  private void deliverToSubscribers(List<Field> message, int kind) {
    ClientMessage clientMessage = new ClientMessage(message);
    Optional<String> to = clientMessage.text("to_id");
    for (ClientProgram client : List.copyOf(clients.values())) {
      // A reply reaches its addressee even without a subscription to events.
      boolean addressed = to.isPresent() && to.get().equals(client.id());
      boolean isReply = addressed && client.isSignedOn() && kind == ClientProgram.EVENTS;
      if (isReply || ((addressed || to.isEmpty()) && client.isSubscribedTo(kind))) {
        deliver(client, clientMessage);
      }
    }
  }

  private void deliver(ClientProgram client, ClientMessage message) {
    Optional<byte[]> body = message.encode(daemon.encoding());
    if (body.isEmpty()) {
      warn("message [%s] cannot be encoded for %s".formatted(message.type(), client));
    } else if (client.channel().send(body.get())) {
      if (client.signal() > 0) {
        daemon.signalProcess(client.pid(), client.signal());
      }
    } else if (clients.remove(client.channel()) != null) {
      warn("%s was disconnected: it is not reading its messages".formatted(client));
      client.channel().abort();
      // Deferred, so as not to re-enter the step that is delivering this message.
      daemon.enqueue(() -> signOff(client, "sendfail"));
    }
  }

  /** Handles a client that has disconnected, or was disconnected for a protocol error. */
  public void onDisconnected(ClientChannel channel, String reason) {
    ClientProgram client = clients.get(channel);
    if (client == null) {
      return;
    }
    if (!reason.equals(ClientListener.END)) {
      warn("%s was disconnected: %s".formatted(client, reason));
    }
    clients.remove(channel);
    boolean alive = ProcessHandle.of(client.pid()).isPresent();
    signOff(client, alive ? ClientListener.END : "died");
  }

  private void disconnectClient(ClientProgram client, String reason) {
    clients.remove(client.channel());
    if (client.isSignedOn() && client.isNamed()) {
      deliver(client, clientStatusMessage(client, "leave", reason));
    }
    client.channel().closeAfterFlush();
    signOff(client, reason);
  }

  private void signOff(ClientProgram client, String reason) {
    deferredMessages.stream()
        .filter(deferred -> deferred.client() == client)
        .forEach(s -> s.done().run());
    deferredMessages.removeIf(deferred -> deferred.client() == client);
    if (client.isSignedOn() && client.isNamed()) {
      broadcastClientStatus(client, "leave", reason);
      daemon.publishClientNames(signedOnNames());
    }
  }

  /** Publishes the clients again after this node has started a new generation. */
  public void republishClients() {
    daemon.publishClientNames(signedOnNames());
  }

  private void warn(String text) {
    daemon.logNotice(new Notice(Notice.Level.WARN, text, ""));
  }
}
