package heartbeat4j.daemon.control.clientapi;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.OpenResult;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.linux.PeerCredentials;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.wire.Encoding;
import heartbeat4j.protocol.wire.Field;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/**
 * Runs the real client socket and API service on a status document from the test. It records the
 * messages that clients send, and its monitor takes the place of the event loop.
 */
public final class FakeClientDaemon implements ClientListener, ClientApiContext, AutoCloseable {
  private static final Duration AWAIT_LIMIT = Duration.ofSeconds(30);

  private final StatusDocument document;
  private final ClientSocket socket;
  private final ClientApiService service = new ClientApiService(this);
  private final Map<String, ApiPermissions.Permission> permissions = new LinkedHashMap<>();
  public final List<List<Message.Text>> sent = new ArrayList<>();
  public final List<String> log = new ArrayList<>();
  public final List<String> signals = new ArrayList<>();
  public final List<String> queriedClients = new ArrayList<>();
  public List<String> names = List.of();
  public boolean hung;

  /** The user ID of the next connections; if empty, that of this process. */
  volatile OptionalInt user = OptionalInt.empty();

  public boolean congested;
  public boolean clientsOnOtherNode;
  public Encoding encoding = Encoding.CLASSIC;
  public String pacemaker = "false";
  public List<String> builtIn = List.of();
  public final Map<String, Integer> weights = new LinkedHashMap<>();
  public final Map<String, String> sites = new LinkedHashMap<>();

  private FakeClientDaemon(Path path, StatusDocument document, Duration signOnLimit) {
    this.document = document;
    permissions.put("anon", new ApiPermissions.Permission(List.of("root"), List.of("haclient")));
    permissions.put("tester", new ApiPermissions.Permission(List.of(), List.of()));
    this.socket =
        switch (ClientSocket.open(path, this, this::credentials, signOnLimit)) {
          case OpenResult.Ready<ClientSocket>(ClientSocket ready) -> ready;
          case OpenResult.Failed<ClientSocket>(String reason) -> throw new AssertionError(reason);
        };
  }

  public static FakeClientDaemon showing(Path socket, StatusDocument document) {
    return new FakeClientDaemon(socket, document, ClientSocket.SIGN_ON_TIMEOUT);
  }

  /** A healthy cluster, whose clients "anon" and "tester" may be programs of this user. */
  static FakeClientDaemon forCurrentUser(Path socket) throws IOException {
    return withSignOnTimeout(socket, ClientSocket.SIGN_ON_TIMEOUT);
  }

  /** Like {@link #forCurrentUser}, with another timeout for signing on. */
  static FakeClientDaemon withSignOnTimeout(Path socket, Duration signOnLimit) throws IOException {
    FakeClientDaemon daemon = new FakeClientDaemon(socket, StatusFixture.healthy(), signOnLimit);
    var me = new ApiPermissions.Permission(List.of(TestClient.processAttribute("uid")), List.of());
    daemon.permit("anon", me);
    daemon.permit("tester", me);
    return daemon;
  }

  public synchronized void permit(String client, ApiPermissions.Permission permission) {
    permissions.put(client, permission);
  }

  public synchronized void forbid(String client) {
    permissions.remove(client);
  }

  public synchronized void publish(boolean news, String... namesAndValues) {
    service.deliverToSubscribers(() -> ClientMessage.of(namesAndValues).fields(), news);
  }

  public synchronized void endCongestion() {
    congested = false;
    service.processDeferredMessages();
  }

  /** Polls without holding the monitor, because the awaited change needs it. */
  void await(String description, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + AWAIT_LIMIT.toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - end < 0, () -> description + "; log: " + logLines());
      Thread.sleep(10);
    }
  }

  private ClientCredentials credentials(SocketChannel client) throws IOException {
    PeerCredentials peer = PeerCredentials.of(client);
    int uid = user.orElse(peer.uid());
    return ClientCredentials.withNames(client, peer.pid(), uid, peer.gid());
  }

  @Override
  public synchronized void onConnected(ClientChannel channel) {
    service.onConnected(channel);
  }

  @Override
  public synchronized void onMessage(
      ClientChannel channel, ClientMessage message, Runnable onProcessed) {
    if (!hung) {
      service.onMessage(channel, message, onProcessed);
    }
  }

  @Override
  public synchronized void onDisconnected(ClientChannel channel, String reason) {
    service.onDisconnected(channel, reason);
  }

  @Override
  public synchronized void warn(String text) {
    log.add(text);
  }

  public synchronized List<String> logLines() {
    return List.copyOf(log);
  }

  public synchronized List<List<Message.Text>> sentMessages() {
    return List.copyOf(sent);
  }

  public synchronized List<String> clientNames() {
    return names;
  }

  @Override
  public StatusDocument status() {
    return document;
  }

  @Override
  public ApiPermissions permissions() {
    return new ApiPermissions(permissions);
  }

  @Override
  public Greeting greeting() {
    return new Greeting("primary", "5.0.0 (heartbeat4j)", 6000, 1000, pacemaker, -1);
  }

  @Override
  public Encoding encoding() {
    return encoding;
  }

  @Override
  public Optional<String> parameter(String name) {
    return Optional.ofNullable(document.parameters().get(name));
  }

  @Override
  public NodeUuid uuid(NodeName node) {
    return node.text().equals("secondary") ? new NodeUuid(1, 2) : NodeUuid.UNKNOWN;
  }

  @Override
  public int weight(NodeName node) {
    return weights.getOrDefault(node.text(), 100);
  }

  @Override
  public String site(NodeName node) {
    return sites.getOrDefault(node.text(), "");
  }

  @Override
  public List<String> builtInClients() {
    return builtIn;
  }

  @Override
  public boolean managesResources() {
    return true;
  }

  @Override
  public boolean isCongested() {
    return congested;
  }

  /** Local clients also receive the messages that this node sends. */
  @Override
  public void sendToCluster(List<Message.Text> texts) {
    sent.add(List.copyOf(texts));
    service.deliverToSubscribers(
        () -> texts.stream().map(t -> Field.text(t.name(), t.value())).toList(), true);
  }

  /** The other node's answer, as it would come over the wire. */
  @Override
  public void queryClientStatus(NodeName node, String client, String requester) {
    queriedClients.add(client);
    if (clientsOnOtherNode) {
      service.deliverToSubscribers(
          () ->
              ClientMessage.of("t", "respond-cstatus", "to_id", requester, "cs", "online").fields(),
          true);
    }
  }

  @Override
  public void publishClientNames(List<String> clientNames) {
    names = clientNames;
  }

  @Override
  public void signalProcess(long pid, int number) {
    signals.add(pid + " " + number);
  }

  @Override
  public void enqueue(Runnable work) {
    Thread.startVirtualThread(() -> runLocked(work));
  }

  private synchronized void runLocked(Runnable work) {
    work.run();
  }

  @Override
  public void logNotice(Notice notice) {
    log.add(notice.line());
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
