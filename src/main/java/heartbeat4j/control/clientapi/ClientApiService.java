package heartbeat4j.control.clientapi;

import heartbeat4j.control.status.NodeStatus;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Notice;
import heartbeat4j.core.membership.Roster;
import heartbeat4j.core.message.Message;
import heartbeat4j.wire.Field;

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
    private final Deque<Deferred> waiting = new ArrayDeque<>();
    private int generations;

    /** A deferred client message. The client's next message waits until this one is handled. */
    private record Deferred(ClientProgram client, ClientMessage message, Runnable done) {}

    public ClientApiService(ClientApiContext daemon) {
        this.daemon = daemon;
        this.answers = new ClientAnswers(daemon);
    }

    public void connected(ClientChannel channel) {
        clients.put(channel, new ClientProgram(channel, generations++));
    }

    /**
     * Handles a client's message, or defers it while the cluster links are congested.
     *
     * @param done called when the client's next message may be delivered
     */
    public void received(ClientChannel channel, ClientMessage message, Runnable done) {
        ClientProgram client = clients.get(channel);
        if (client == null) {
            done.run(); // It was disconnected meanwhile.
            return;
        }
        boolean forCluster = client.signedOn() && !isRequest(message);
        if (forCluster && client.named() && daemon.congested()) {
            waiting.add(new Deferred(client, message, done));
            return;
        }
        publish(message.fields(), ClientProgram.REQUESTS);
        if (!client.signedOn()) {
            signOn(client, message);
        } else if (forCluster) {
            sendToCluster(client, message);
        } else {
            request(client, message);
        }
        done.run();
    }

    private static boolean isRequest(ClientMessage message) {
        return message.type().equals(ClientMessage.REQUEST);
    }

    /** Handles deferred messages once the other nodes have caught up. */
    public void resume() {
        while (!waiting.isEmpty() && !daemon.congested()) {
            Deferred received = waiting.remove();
            received(received.client().channel(), received.message(), received.done());
        }
    }

    /** Whether any message is deferred. */
    public boolean waiting() {
        return !waiting.isEmpty();
    }

    private void signOn(ClientProgram client, ClientMessage request) {
        if (!isRequest(request) || !request.text("reqtype").orElse("").equals("signon")) {
            warn("%s was disconnected: its first message is not a sign-on".formatted(client));
            remove(client, "not signed on");
            return;
        }
        Optional<String> refusal =
                ClientSignOn.authorize(client, request, this::isOnline, daemon.permissions());
        if (refusal.isEmpty()) {
            client.admit();
            if (client.named()) {
                // Before the answer, as Heartbeat's clients expect it.
                announce(client, "join", "signon");
                daemon.signedOn(names());
            }
            deliver(client, greeting(ClientAnswers.reply("signon").with("result", "OK")));
            return;
        }
        String why = refusal.get() + remedy(request.text("from_id").orElse(""));
        warn("%s may not sign on: %s".formatted(client, why));
        ClientMessage reply = ClientAnswers.reply("signon", "info", refusal.get());
        deliver(client, greeting(reply.with("result", ClientAnswers.BAD)));
        if (client.named()) {
            deliver(client, clientStatus(client, "leave", refusal.get()));
        }
        clients.remove(client.channel());
        client.channel().finish();
    }

    private String remedy(String name) {
        return daemon.builtIn().contains(name)
                ? "; %s is built into heartbeat, so do not start it separately".formatted(name)
                : "";
    }

    private ClientMessage greeting(ClientMessage reply) {
        ClientApiContext.Greeting greeting = daemon.greeting();
        return reply.with("deadtime", Long.toHexString(greeting.deadtimeMillis()))
                .with("keepalive", Long.toHexString(greeting.keepaliveMillis()))
                .with("node", greeting.node())
                .with("hbversion", greeting.version())
                .with("pacemaker", greeting.pacemaker())
                .with("logfacility", Integer.toString(greeting.logFacility()));
    }

    private List<String> names() {
        return clients.values().stream()
                .filter(client -> client.signedOn() && client.named())
                .map(ClientProgram::id)
                .toList();
    }

    private void announce(ClientProgram client, String state, String reason) {
        daemon.send(clientStatus(client, state, reason).texts());
    }

    private ClientMessage clientStatus(ClientProgram client, String state, String reason) {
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
        if (!client.named()) {
            warn("%s was disconnected: only a named client may send".formatted(client));
            remove(client, "badclient");
            return;
        }
        if (daemon.builtIn().contains(client.id())) {
            // A reload has enabled the built-in function; both must not make decisions.
            warn("%s was disconnected%s".formatted(client, remedy(client.id())));
            remove(client, "duplicate add request");
            return;
        }
        Optional<String> binary = message.binaryField();
        if (message.type().isEmpty() || binary.isPresent()) {
            String why = binary.map(name -> "field " + name + " is not text").orElse("no type");
            warn("message [%s] of %s not sent: %s".formatted(message.type(), client, why));
            return;
        }
        if (client.channel().credentials().uid() != 0 && reservedForRoot(message)) {
            warn(
                    "message [%s] of %s not sent: only root may send it"
                            .formatted(message.type(), client));
            return;
        }
        daemon.send(
                message.with("from_id", client.id())
                        .with("to_id", client.id())
                        .with("client_gen", Integer.toString(client.generation()))
                        .texts());
    }

    private static boolean reservedForRoot(ClientMessage message) {
        return message.texts().stream()
                .filter(field -> field.name().equals("t"))
                .map(Message.Text::value)
                .anyMatch(type -> Roster.changes(type) || DAEMON_TYPES.matcher(type).matches());
    }

    private void request(ClientProgram client, ClientMessage request) {
        String kind = request.text("reqtype").orElse("");
        String stated = request.text("from_id").or(() -> request.text("pid")).orElse("");
        if (kind.isEmpty() || stated.isEmpty()) {
            warn("request of %s not answered: it has no from_id, pid or reqtype".formatted(client));
            return;
        }
        if (!request.text("from_id").orElse("").equals(client.id())
                && !request.text("pid").orElse("").equals(Long.toString(client.pid()))) {
            warn("request [%s] of %s not answered: it is not [%s]".formatted(kind, client, stated));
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
            case "signoff" -> remove(client, "signoff");
            case "clientstatus" -> clientStatusWanted(client, request);
            case "setfilter" -> deliver(client, setFilter(client, request));
            case "setsignal" -> deliver(client, setSignal(client, request));
            // Ignored: the queue limit already exceeds what Heartbeat's clients request.
            case "set_sendqlen" -> {}
            default -> {
                warn("bad request [%s] of %s".formatted(kind, client));
                deliver(client, ClientAnswers.bad(kind, ""));
            }
        }
    }

    private void clientStatusWanted(ClientProgram client, ClientMessage request) {
        Optional<String> wanted = request.text("cn");
        Optional<StatusDocument.Node> node =
                request.text("node").flatMap(name -> daemon.status().node(name));
        if (wanted.isEmpty() || node.isEmpty()) {
            deliver(client, ClientAnswers.bad("clientstatus", ClientAnswers.INVALID));
        } else if (node.get().self() || !node.get().state().is(NodeStatus.ACTIVE)) {
            boolean online = node.get().self() && isOnline(wanted.get());
            deliver(
                    client,
                    ClientAnswers.ok(
                            "clientstatus",
                            "subt",
                            "respond-cstatus",
                            "cs",
                            online ? "online" : "offline"));
        } else {
            // The other node's answer is passed on to the client of this name.
            daemon.queryClientStatus(NodeName.of(node.get().name()), wanted.get(), client.id());
        }
    }

    private boolean isOnline(String id) {
        return daemon.builtIn().contains(id)
                || clients.values().stream()
                        .anyMatch(client -> client.signedOn() && client.id().equals(id));
    }

    private static ClientMessage setFilter(ClientProgram client, ClientMessage request) {
        int bits = number(request.text("fmask"), 16);
        if ((bits & ClientProgram.EVERYTHING) == 0) {
            return ClientAnswers.bad("setfilter", ClientAnswers.INVALID);
        }
        boolean more = (bits & ~ClientProgram.EVENTS) != 0;
        if (more && client.filter() == ClientProgram.EVENTS && !client.mayMonitor()) {
            return ClientAnswers.bad("setfilter", "EPERM");
        }
        client.setFilter(bits);
        return ClientAnswers.ok("setfilter");
    }

    private static ClientMessage setSignal(ClientProgram client, ClientMessage request) {
        int number = number(request.text("signal"), 10);
        if (request.text("signal").isEmpty()) {
            return ClientAnswers.bad("setsignal", "");
        }
        if (number < 0 || number >= SIGNALS_MAX || number == SIGKILL || number == SIGSTOP) {
            return ClientAnswers.bad("setsignal", ClientAnswers.INVALID);
        }
        client.setSignal(number);
        return ClientAnswers.ok("setsignal");
    }

    private static int number(Optional<String> text, int radix) {
        try {
            return Integer.parseInt(text.orElse(""), radix);
        } catch (NumberFormatException e) {
            return radix == 10 ? -1 : 0; // Neither is accepted.
        }
    }

    /** Delivers a message to its addressee, or to all subscribed clients if it has none. */
    public void publish(Supplier<List<Field>> message, boolean news) {
        if (clients.isEmpty()) {
            return;
        }
        publish(message.get(), news ? ClientProgram.EVENTS : ClientProgram.UNCHANGED);
    }

    private void publish(List<Field> message, int kind) {
        ClientMessage told = new ClientMessage(message);
        Optional<String> to = told.text("to_id");
        for (ClientProgram client : List.copyOf(clients.values())) {
            // A reply reaches its addressee even without a subscription to events.
            boolean addressed = to.isPresent() && to.get().equals(client.id());
            boolean answered = addressed && client.signedOn() && kind == ClientProgram.EVENTS;
            if (answered || ((addressed || to.isEmpty()) && client.subscribesTo(kind))) {
                deliver(client, told);
            }
        }
    }

    private void deliver(ClientProgram client, ClientMessage message) {
        Optional<byte[]> body = message.body(daemon.encoding());
        if (body.isEmpty()) {
            warn("message [%s] cannot be encoded for %s".formatted(message.type(), client));
        } else if (client.channel().send(body.get())) {
            if (client.signal() > 0) {
                daemon.signal(client.pid(), client.signal());
            }
        } else if (clients.remove(client.channel()) != null) {
            warn("%s was disconnected: it is not reading its messages".formatted(client));
            client.channel().abort();
            // Deferred, so as not to re-enter the step that is delivering this message.
            daemon.later(() -> signOff(client, "sendfail"));
        }
    }

    /** Handles a client that has disconnected, or was disconnected for a protocol error. */
    public void disconnected(ClientChannel channel, String why) {
        ClientProgram client = clients.get(channel);
        if (client == null) {
            return;
        }
        if (!why.equals(ClientListener.END)) {
            warn("%s was disconnected: %s".formatted(client, why));
        }
        clients.remove(channel);
        boolean lives = ProcessHandle.of(client.pid()).isPresent();
        signOff(client, lives ? ClientListener.END : "died");
    }

    private void remove(ClientProgram client, String reason) {
        clients.remove(client.channel());
        if (client.signedOn() && client.named()) {
            deliver(client, clientStatus(client, "leave", reason));
        }
        client.channel().finish();
        signOff(client, reason);
    }

    private void signOff(ClientProgram client, String reason) {
        waiting.stream()
                .filter(received -> received.client() == client)
                .forEach(s -> s.done().run());
        waiting.removeIf(received -> received.client() == client);
        if (client.signedOn() && client.named()) {
            announce(client, "leave", reason);
            daemon.signedOn(names());
        }
    }

    /** Publishes the clients again after this node has started a new generation. */
    public void republishClients() {
        daemon.signedOn(names());
    }

    private void warn(String text) {
        daemon.announce(new Notice(Notice.Level.WARN, text, ""));
    }
}
