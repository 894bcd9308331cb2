package heartbeat4j.daemon;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Configuration.MessageFormat;
import heartbeat4j.config.model.Directive;
import heartbeat4j.control.OpenResult;
import heartbeat4j.control.Version;
import heartbeat4j.control.clientapi.ApiPermissions;
import heartbeat4j.control.clientapi.ClientApiContext;
import heartbeat4j.control.clientapi.ClientApiService;
import heartbeat4j.control.clientapi.ClientChannel;
import heartbeat4j.control.clientapi.ClientConnection;
import heartbeat4j.control.clientapi.ClientCredentials;
import heartbeat4j.control.clientapi.ClientListener;
import heartbeat4j.control.clientapi.ClientMessage;
import heartbeat4j.control.clientapi.ClientSocket;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.Notice;
import heartbeat4j.core.message.Message;
import heartbeat4j.engine.Engine;
import heartbeat4j.host.Libc;
import heartbeat4j.host.PeerCredentials;
import heartbeat4j.host.SyslogFacility;
import heartbeat4j.log.Log;
import heartbeat4j.runtime.DaemonContext;
import heartbeat4j.wire.Encoding;
import heartbeat4j.wire.Field;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Connects the client API to the event loop. */
final class ClientApiAdapter implements ClientListener, ClientApiContext, AutoCloseable {
    /** The retry interval for clients that are held back by slow peers. */
    private static final Duration RESUME_DELAY = Duration.ofMillis(100);

    private final DaemonContext context;
    private final Function<Engine, StatusDocument> status;
    private final ClientApiService service = new ClientApiService(this);
    private Optional<ClientSocket> socket = Optional.empty();
    private Engine engine;

    ClientApiAdapter(DaemonContext context, Function<Engine, StatusDocument> status) {
        this.context = context;
        this.status = status;
    }

    // ---- calls from the engine, on the event loop's thread ----

    /** Opens the socket at the first join; clients stay connected across later generations. */
    void open() {
        if (socket.isEmpty()) {
            switch (ClientSocket.open(
                    context.options().paths().clientSocket(),
                    this,
                    ClientApiAdapter::credentials)) {
                case OpenResult.Ready<ClientSocket>(ClientSocket opened) ->
                        socket = Optional.of(opened);
                case OpenResult.Failed<ClientSocket>(String reason) ->
                        context.log(Notice.Level.ERROR, reason);
            }
        }
        later(service::republishClients);
    }

    void publish(Supplier<List<Field>> message, boolean news) {
        service.publish(message, news);
    }

    static ClientCredentials credentials(SocketChannel client) throws IOException {
        PeerCredentials peer = PeerCredentials.of(client);
        return ClientCredentials.named(client, peer.pid(), peer.uid(), peer.gid());
    }

    @Override
    public void close() throws IOException {
        if (socket.isPresent()) {
            socket.get().close();
        }
    }

    // ---- calls from the clients, on their threads ----

    @Override
    public void connected(ClientChannel line) {
        onLoop(d -> d.connected(line));
    }

    @Override
    public void received(ClientChannel line, ClientMessage message, Runnable heard) {
        onLoop(
                d -> {
                    d.received(line, message, heard);
                    resumeLater();
                });
    }

    @Override
    public void disconnected(ClientChannel line, String why) {
        onLoop(d -> d.disconnected(line, why));
    }

    @Override
    public void warn(String text) {
        context.log(Notice.Level.WARN, text);
    }

    /** Signs on a command that runs inside the daemon; blocks until the event loop responds. */
    ClientConnection.SignOn signOn(ClientCredentials program) {
        CompletableFuture<Optional<ClientSocket>> opened = new CompletableFuture<>();
        onLoop(_ -> opened.complete(socket));
        try {
            Optional<ClientSocket> entrance = opened.join();
            return entrance.isPresent()
                    ? entrance.get().signOn(program)
                    : new ClientConnection.SignOn.NotRunning();
        } catch (IOException _) {
            return new ClientConnection.SignOn.NotRunning();
        }
    }

    private void onLoop(Consumer<ClientApiService> work) {
        context.loop().post(e -> onLoop(e, work));
    }

    private void onLoop(Engine present, Consumer<ClientApiService> work) {
        engine = present;
        work.accept(service);
    }

    private void resumeLater() {
        if (service.waiting()) {
            context.loop()
                    .later(
                            RESUME_DELAY,
                            present -> {
                                onLoop(present, ClientApiService::resume);
                                resumeLater();
                            });
        }
    }

    // ---- calls from ClientApiService, on the event loop's thread ----

    @Override
    public StatusDocument status() {
        return status.apply(engine);
    }

    @Override
    public ApiPermissions permissions() {
        Map<String, ApiPermissions.Permission> all = new LinkedHashMap<>();
        context.configuration()
                .apiauth()
                .forEach(
                        (client, given) ->
                                all.put(
                                        client,
                                        new ApiPermissions.Permission(
                                                given.users(), given.groups())));
        return new ApiPermissions(all);
    }

    @Override
    public Greeting greeting() {
        Configuration now = context.configuration();
        int facility =
                now.logging().facility().flatMap(SyslogFacility::code).map(n -> n << 3).orElse(-1);
        return new Greeting(
                now.self().text(),
                Version.text(),
                now.timing().deadtime().toMillis(),
                now.timing().keepalive().toMillis(),
                context.configuration().parameter(Directive.PACEMAKER).orElse("false"),
                facility);
    }

    @Override
    public Encoding encoding() {
        return context.configuration().wire().format() == MessageFormat.CLASSIC
                ? Encoding.CLASSIC
                : Encoding.NETSTRING;
    }

    @Override
    public Optional<String> parameter(String name) {
        return context.parameter(name);
    }

    @Override
    public NodeUuid uuid(NodeName node) {
        return engine.uuid(node);
    }

    @Override
    public int weight(NodeName node) {
        return engine.weight(node);
    }

    @Override
    public String site(NodeName node) {
        return engine.site(node);
    }

    @Override
    public List<String> builtIn() {
        boolean ipfail = context.configuration().ipfail() == Configuration.Ipfail.BUILT_IN;
        return ipfail ? List.of("ipfail") : List.of();
    }

    @Override
    public boolean managesResources() {
        return context.options().manageResources();
    }

    @Override
    public boolean congested() {
        return engine.congested();
    }

    @Override
    public void send(List<Message.Text> texts) {
        engine.scriptMessage(context.now(), texts);
    }

    @Override
    public void queryClientStatus(NodeName node, String client, String asker) {
        engine.clientWanted(context.now(), node, client, asker);
    }

    @Override
    public void signedOn(List<String> names) {
        engine.clientsChanged(context.now(), names);
    }

    @Override
    public void signal(long pid, int number) {
        Libc.signal(pid, number);
    }

    @Override
    public void later(Runnable work) {
        context.loop().later(e -> onLoop(e, _ -> work.run()));
    }

    @Override
    public void announce(Notice notice) {
        Log.write(notice);
    }
}
