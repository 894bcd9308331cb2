package heartbeat4j.daemon;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Configuration.MessageFormat;
import heartbeat4j.config.model.Directive;
import heartbeat4j.daemon.control.OpenResult;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.clientapi.ApiPermissions;
import heartbeat4j.daemon.control.clientapi.ClientApiContext;
import heartbeat4j.daemon.control.clientapi.ClientApiService;
import heartbeat4j.daemon.control.clientapi.ClientChannel;
import heartbeat4j.daemon.control.clientapi.ClientConnection;
import heartbeat4j.daemon.control.clientapi.ClientCredentials;
import heartbeat4j.daemon.control.clientapi.ClientListener;
import heartbeat4j.daemon.control.clientapi.ClientMessage;
import heartbeat4j.daemon.control.clientapi.ClientSocket;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.PeerCredentials;
import heartbeat4j.linux.SyslogFacility;
import heartbeat4j.linux.log.Log;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.wire.Encoding;
import heartbeat4j.protocol.wire.Field;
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
          context.options().paths().clientSocket(), this, ClientApiAdapter::readCredentials)) {
        case OpenResult.Ready<ClientSocket>(ClientSocket opened) -> socket = Optional.of(opened);
        case OpenResult.Failed<ClientSocket>(String reason) ->
            context.log(Notice.Level.ERROR, reason);
      }
    }
    enqueue(service::republishClients);
  }

  void publish(Supplier<List<Field>> message, boolean changed) {
    service.deliverToSubscribers(message, changed);
  }

  static ClientCredentials readCredentials(SocketChannel client) throws IOException {
    PeerCredentials peer = PeerCredentials.of(client);
    return ClientCredentials.withNames(client, peer.pid(), peer.uid(), peer.gid());
  }

  @Override
  public void close() throws IOException {
    if (socket.isPresent()) {
      socket.get().close();
    }
  }

  // ---- calls from the clients, on their threads ----

  @Override
  public void onConnected(ClientChannel channel) {
    runOnLoop(d -> d.onConnected(channel));
  }

  @Override
  public void onMessage(ClientChannel channel, ClientMessage message, Runnable onProcessed) {
    runOnLoop(d -> {
      d.onMessage(channel, message, onProcessed);
      scheduleDeferredMessages();
    });
  }

  @Override
  public void onDisconnected(ClientChannel channel, String reason) {
    runOnLoop(d -> d.onDisconnected(channel, reason));
  }

  @Override
  public void warn(String text) {
    context.log(Notice.Level.WARN, text);
  }

  /** Signs on a command that runs inside the daemon; blocks until the event loop responds. */
  ClientConnection.SignOn signOn(ClientCredentials credentials) {
    CompletableFuture<Optional<ClientSocket>> opened = new CompletableFuture<>();
    runOnLoop(_ -> opened.complete(socket));
    try {
      Optional<ClientSocket> clientSocket = opened.join();
      return clientSocket.isPresent()
          ? clientSocket.get().signOn(credentials)
          : new ClientConnection.SignOn.NotRunning();
    } catch (IOException _) {
      return new ClientConnection.SignOn.NotRunning();
    }
  }

  private void runOnLoop(Consumer<ClientApiService> work) {
    context.eventLoop().post(e -> runOnLoop(e, work));
  }

  private void runOnLoop(Engine currentEngine, Consumer<ClientApiService> work) {
    engine = currentEngine;
    work.accept(service);
  }

  private void scheduleDeferredMessages() {
    if (service.hasDeferredMessages()) {
      context
          .eventLoop()
          .schedule(
              RESUME_DELAY,
              currentEngine -> {
                runOnLoop(currentEngine, ClientApiService::processDeferredMessages);
                scheduleDeferredMessages();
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
    context
        .configuration()
        .apiauth()
        .forEach((client, given) ->
            all.put(client, new ApiPermissions.Permission(given.users(), given.groups())));
    return new ApiPermissions(all);
  }

  @Override
  public Greeting greeting() {
    Configuration configuration = context.configuration();
    int facility =
        configuration
            .logging()
            .facility()
            .flatMap(SyslogFacility::code)
            .map(n -> n << 3)
            .orElse(-1);
    return new Greeting(
        configuration.self().text(),
        Version.text(),
        configuration.timing().deadtime().toMillis(),
        configuration.timing().keepalive().toMillis(),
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
    return context.directiveValue(name);
  }

  @Override
  public NodeUuid uuid(NodeName node) {
    return engine.uuidOf(node);
  }

  @Override
  public int weight(NodeName node) {
    return engine.weightOf(node);
  }

  @Override
  public String site(NodeName node) {
    return engine.siteOf(node);
  }

  @Override
  public List<String> builtInClients() {
    boolean ipfail = context.configuration().ipfailMode() == Configuration.Ipfail.BUILT_IN;
    return ipfail ? List.of("ipfail") : List.of();
  }

  @Override
  public boolean managesResources() {
    return context.options().manageResources();
  }

  @Override
  public boolean isCongested() {
    return engine.hasAckBacklog();
  }

  @Override
  public void sendToCluster(List<Message.Text> texts) {
    engine.onScriptMessage(context.now(), texts);
  }

  @Override
  public void queryClientStatus(NodeName node, String client, String asker) {
    engine.queryClientStatus(context.now(), node, client, asker);
  }

  @Override
  public void publishClientNames(List<String> names) {
    engine.onClientsChanged(context.now(), names);
  }

  @Override
  public void signalProcess(long pid, int number) {
    Libc.signal(pid, number);
  }

  @Override
  public void enqueue(Runnable work) {
    context.eventLoop().postWithoutBlocking(e -> runOnLoop(e, _ -> work.run()));
  }

  @Override
  public void logNotice(Notice notice) {
    Log.write(notice);
  }
}
