package heartbeat4j.daemon.control;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.threads.ThreadShortage;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ControlServerTest {
  private static final Duration GENEROUS = Duration.ofSeconds(30);
  private static final ControlAccess EVERYBODY =
      new ControlAccess(
          List.of(System.getProperty("user.name")), "haclient", Path.of("/etc/group"));
  private static final ControlAccess NOBODY =
      new ControlAccess(List.of(), "no such group", Path.of("/dev/null"));

  private static final int ROOT = 0;
  private static final int MALLORY = 1001;
  private static final int ALICE = 1002;

  @TempDir private Path directory;

  /** The user ID that the server sees for the next connection. */
  private volatile int user = ROOT;

  private final List<AutoCloseable> open = new ArrayList<>();
  private final List<ControlRequest> handled = new CopyOnWriteArrayList<>();

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private Path socket() {
    return directory.resolve("run/control");
  }

  private ControlServer start(ControlLimits limits, ControlAccess access) {
    return start(limits, access, (_, reply) -> reply.accept(ControlAnswer.Ok.of("done")));
  }

  private ControlServer start(ControlLimits limits, ControlAccess access, ControlHandler handler) {
    ControlHandler recording =
        (request, reply) -> {
          handled.add(request);
          handler.handle(request, reply);
        };
    OpenResult<ControlServer> opened =
        ControlServer.open(socket(), recording, limits, access, _ -> user);
    ControlServer server =
        switch (opened) {
          case OpenResult.Ready<ControlServer>(ControlServer ready) -> ready;
          case OpenResult.Failed<ControlServer>(String reason) -> throw new AssertionError(reason);
        };
    open.add(server);
    return server;
  }

  private static ControlLimits limits(int clients, Duration idle, Duration answer) {
    return new ControlLimits(clients, 100, GENEROUS, idle, answer);
  }

  private SocketChannel connect() throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket()));
    open.add(channel);
    return channel;
  }

  private static void send(SocketChannel channel, String text) throws IOException {
    channel.write(StandardCharsets.UTF_8.encode(text));
  }

  private static String receiveAll(SocketChannel channel) {
    return assertTimeoutPreemptively(
        GENEROUS,
        () -> {
          StringBuilder all = new StringBuilder();
          BufferedReader reader =
              new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
          reader.lines().forEach(line -> all.append(line).append('|'));
          return all.toString();
        });
  }

  @Test
  void userWithUnreadResponsesGetsNoFurtherLargeOnes() throws IOException {
    // The response exceeds the socket's buffer.
    String large = "x".repeat(4 * ResponseQuota.UNREAD_CHARS_MAX);
    ControlRequest status = new ControlRequest.Status();
    start(
        ControlLimits.DEFAULT,
        EVERYBODY,
        (request, reply) ->
            reply.accept(ControlAnswer.Ok.of(request.equals(status) ? large : "pong")));
    user = MALLORY;
    SocketChannel slow = connect();
    send(slow, "status\n");
    assertEquals(1, slow.read(ByteBuffer.allocate(1)));

    assertEquals("refused: too many unread responses; try again", firstLine("status"));
    assertEquals("ok", firstLine("ping"));
    user = ALICE;
    assertEquals("ok", firstLine("status"));

    slow.shutdownOutput();
    assertTrue(receiveAll(slow).endsWith("x||"));
    user = MALLORY;
    assertEquals("ok", firstLine("status"));
  }

  private String firstLine(String request) throws IOException {
    SocketChannel channel = connect();
    send(channel, request + "\n");
    channel.shutdownOutput();
    String all = receiveAll(channel);
    return all.substring(0, all.indexOf('|'));
  }

  @Test
  void requestReachesTheHandlerAndItsAnswerReachesTheClient() {
    start(ControlLimits.DEFAULT, EVERYBODY);

    ControlResult result =
        ControlClient.send(socket(), new ControlRequest.Standby(ResourceScope.LOCAL), GENEROUS);

    assertEquals(new ControlResult.Answered(List.of("done")), result);
    assertEquals(List.of(new ControlRequest.Standby(ResourceScope.LOCAL)), handled);
  }

  /**
   * Otherwise a command on a busy machine could report a hung daemon before sending its request.
   */
  @Test
  void clientStartupTimeDoesNotCountTowardsTheTimeout() {
    Duration limit = Duration.ofSeconds(2);
    start(ControlLimits.DEFAULT, EVERYBODY);

    ControlResult result =
        ControlClient.send(
            socket(),
            new ControlRequest.Ping(),
            limit,
            () -> LockSupport.parkNanos(limit.plusMillis(100).toNanos()));

    assertEquals(new ControlResult.Answered(List.of("done")), result);
  }

  /** A restarting daemon closes the server while the in-process command still writes its output. */
  @Test
  void pendingResponseIsSentBeforeTheServerCloses() throws Exception {
    List<ControlServer> server = new CopyOnWriteArrayList<>();
    ControlHandler last =
        new ControlHandler() {
          @Override
          public void handle(ControlRequest request, Consumer<ControlAnswer> reply) {
            reply.accept(ControlAnswer.Ok.of("leaves"));
            Thread.ofPlatform().start(() -> assertDoesNotThrow(server.getFirst()::close));
          }

          @Override
          public Optional<List<String>> runCommandInProcess(
              CommandInvocation call, SocketChannel client, DaemonEndpoint endpoint)
              throws IOException {
            ControlResult result = endpoint.send(new ControlRequest.Restart(30));
            UnixListener.sleep(Duration.ofMillis(100));
            return Optional.of(List.of(result.toString()));
          }
        };
    OpenResult<ControlServer> opened =
        ControlServer.open(socket(), last, ControlLimits.DEFAULT, EVERYBODY, _ -> user);
    server.add(((OpenResult.Ready<ControlServer>) opened).opened());
    SocketChannel client = connect();
    send(client, "call\tha\tha\tDec 22\tplain\tplain\trestart\n");

    assertEquals("ok|Answered[lines=[leaves]]||", receiveAll(client));
  }

  @Test
  void refusalAndErrorReachTheClientWithTheirReasons() {
    start(
        ControlLimits.DEFAULT,
        EVERYBODY,
        (request, reply) ->
            reply.accept(
                request instanceof ControlRequest.Restart
                    ? new ControlAnswer.Refused("in flux", true)
                    : new ControlAnswer.Failed("ha.cf:3: bad")));

    assertEquals(
        new ControlResult.Refused("in flux", true),
        ControlClient.send(socket(), new ControlRequest.Restart(30), GENEROUS));
    assertEquals(
        new ControlResult.Failed("ha.cf:3: bad"),
        ControlClient.send(socket(), new ControlRequest.Reload(), GENEROUS));
  }

  @Test
  void unknownCommandErrorOfAnOlderDaemonIsRecognized() {
    String reason = "unknown command \"snapshot\"; known: status standby takeover";
    start(
        ControlLimits.DEFAULT,
        EVERYBODY,
        (_, reply) -> reply.accept(new ControlAnswer.Failed(reason)));

    assertEquals(
        new ControlResult.UnknownCommand(reason),
        ControlClient.send(socket(), new ControlRequest.Snapshot(), GENEROUS));
  }

  @Test
  void asynchronousAnswerReachesTheClient() {
    List<Consumer<ControlAnswer>> waiting = new CopyOnWriteArrayList<>();
    start(
        ControlLimits.DEFAULT,
        EVERYBODY,
        (_, reply) -> {
          waiting.add(reply);
          Thread.ofVirtual().start(() -> reply.accept(ControlAnswer.Ok.of("late")));
        });

    assertEquals(
        new ControlResult.Answered(List.of("late")),
        ControlClient.send(socket(), new ControlRequest.Ping(), GENEROUS));
    assertEquals(1, waiting.size());
  }

  @Test
  void oneConnectionServesSeveralRequests() throws IOException {
    start(ControlLimits.DEFAULT, EVERYBODY);
    SocketChannel client = connect();

    send(client, "ping\nnonsense\nver");
    send(client, "sion\n");
    client.shutdownOutput();

    String answers = receiveAll(client);
    assertTrue(answers.startsWith("ok|done||error: unknown command \"nonsense\""), answers);
    assertTrue(answers.endsWith("||ok|done||"), answers);
  }

  @Test
  void unprivilegedUserMayStillQuery() {
    start(ControlLimits.DEFAULT, NOBODY);

    ControlResult restart = ControlClient.send(socket(), new ControlRequest.Restart(30), GENEROUS);
    ControlResult status = ControlClient.send(socket(), new ControlRequest.Status(), GENEROUS);

    var refused = assertInstanceOf(ControlResult.Refused.class, restart);
    assertTrue(refused.reason().contains("only root"), refused.reason());
    assertEquals(new ControlResult.Answered(List.of("done")), status);
    assertEquals(List.of(new ControlRequest.Status()), handled);
  }

  @Test
  void socketIsWorldAccessible() throws IOException {
    start(ControlLimits.DEFAULT, EVERYBODY);

    assertEquals(
        "rw-rw-rw-", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket())));
    assertEquals(
        "rwxr-xr-x",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(socket().getParent())));
  }

  @Test
  void clientBeyondTheLimitGetsAnError() throws IOException {
    start(limits(1, GENEROUS, GENEROUS), EVERYBODY);
    SocketChannel first = connect();
    send(first, "ping\n");
    first.read(ByteBuffer.allocate(1));

    String second = receiveAll(connect());

    assertTrue(second.startsWith("error: more than 1 clients"), second);
  }

  @Test
  void idleConnectionsCannotLockOutOtherUsers() throws IOException {
    start(limits(8, GENEROUS, GENEROUS), EVERYBODY);
    user = ALICE;
    SocketChannel before = connect();
    send(before, "ping\n");
    before.read(ByteBuffer.allocate(1));
    user = MALLORY;
    List<SocketChannel> silent = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      silent.add(connect());
    }

    // 21 clients compete for 8 slots, so all have been accepted once the 13th is evicted.
    assertEquals("", receiveAll(silent.get(12)));

    for (int other : List.of(ROOT, ALICE)) {
      user = other;
      assertInstanceOf(
          ControlResult.Answered.class,
          ControlClient.send(socket(), new ControlRequest.Ping(), GENEROUS));
    }
    send(before, "ping\n");
    before.shutdownOutput();
    assertTrue(receiveAll(before).endsWith("ok|done||"));
  }

  @Test
  void clientWithoutARequestTimesOutBeforeAnActiveOne() throws IOException {
    // The first client's request must have been read by then, also on a busy machine.
    Duration soon = Duration.ofSeconds(2);
    start(new ControlLimits(8, 100, soon, GENEROUS, GENEROUS), EVERYBODY);
    SocketChannel activeClient = connect();
    send(activeClient, "ping\n");
    activeClient.read(ByteBuffer.allocate(1));

    assertEquals("", receiveAll(connect()));

    send(activeClient, "ping\n");
    activeClient.shutdownOutput();
    assertTrue(receiveAll(activeClient).endsWith("ok|done||"));
  }

  @Test
  void disconnectFreesTheClientsSlot() {
    start(limits(1, GENEROUS, GENEROUS), EVERYBODY);

    assertTimeoutPreemptively(
        GENEROUS,
        () -> {
          int answered = 0;
          while (answered < 5) {
            ControlResult result =
                ControlClient.send(socket(), new ControlRequest.Ping(), GENEROUS);
            answered += result instanceof ControlResult.Answered ? 1 : 0;
          }
        });
  }

  @Test
  void overlongLineIsRejected() throws IOException {
    start(limits(4, GENEROUS, GENEROUS), EVERYBODY);
    SocketChannel client = connect();

    send(client, "x".repeat(101));

    assertEquals("error: line over 100 bytes||", receiveAll(client));
  }

  @Test
  void silentClientIsDisconnected() throws IOException {
    start(limits(4, Duration.ofMillis(100), GENEROUS), EVERYBODY);

    assertEquals("", receiveAll(connect()));
  }

  @Test
  void handlerTimeoutIsReportedToTheClient() throws IOException {
    start(limits(4, GENEROUS, Duration.ofMillis(50)), EVERYBODY, (_, _) -> {});
    SocketChannel client = connect();

    send(client, "ping\n");
    client.shutdownOutput();

    assertEquals("error: the daemon did not respond within 0 s||", receiveAll(client));
  }

  @Test
  void sessionWaitsLongerThanTheClientOfASlowRequest() {
    for (ControlRequest request :
        List.of(
            new ControlRequest.Restart(30),
            new ControlRequest.Reload(),
            new ControlRequest.Fence("bob", true))) {
      Duration wait = ControlLimits.DEFAULT.responseTimeout(request);

      assertTrue(wait.compareTo(request.timeout()) > 0, request::toLine);
      assertTrue(wait.compareTo(ControlLimits.DEFAULT.idleTimeout()) < 0, request::toLine);
    }
  }

  @Test
  void clientTimesOutWhenTheDaemonHangs() {
    start(ControlLimits.DEFAULT, EVERYBODY, (_, _) -> {});

    ControlResult result =
        ControlClient.send(socket(), new ControlRequest.Ping(), Duration.ofMillis(50));

    assertEquals(new ControlResult.Hung(Duration.ofMillis(50)), result);
  }

  @Test
  void clientTimesOutWhenTheDaemonNeverAccepts() throws IOException {
    Path frozen = directory.resolve("frozen");
    ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    open.add(listener.bind(UnixDomainSocketAddress.of(frozen), 1));

    for (int i = 0; i < 4; i++) { // The backlog fills, then connect itself waits.
      assertInstanceOf(
          ControlResult.Hung.class,
          ControlClient.send(frozen, new ControlRequest.Ping(), Duration.ofMillis(50)));
    }
  }

  @Test
  void socketWithoutListenerMeansNotRunning() throws IOException {
    Path stale = directory.resolve("stale");
    ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(stale))
        .close();

    assertTrue(Files.exists(stale));
    assertEquals(
        new ControlResult.NotRunning(),
        ControlClient.send(stale, new ControlRequest.Ping(), GENEROUS));
    assertEquals(
        new ControlResult.NotRunning(),
        ControlClient.send(directory.resolve("missing/x"), new ControlRequest.Ping(), GENEROUS));
  }

  @Test
  void socketOfADeadDaemonIsReplaced() throws IOException {
    Files.createDirectories(socket().getParent());
    ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(socket()))
        .close();

    start(ControlLimits.DEFAULT, EVERYBODY);

    assertInstanceOf(
        ControlResult.Answered.class,
        ControlClient.send(socket(), new ControlRequest.Ping(), GENEROUS));
  }

  @Test
  void secondServerFailsToOpenAndTheFirstKeepsServing() {
    start(ControlLimits.DEFAULT, EVERYBODY);

    OpenResult<ControlServer> second = ControlServer.open(socket(), (_, _) -> {}, _ -> ROOT);

    var failed = assertInstanceOf(OpenResult.Failed.class, second);
    assertTrue(failed.reason().contains("another heartbeat listens"), failed.reason());
    assertInstanceOf(
        ControlResult.Answered.class,
        ControlClient.send(socket(), new ControlRequest.Ping(), GENEROUS));
  }

  @Test
  void openFailsIfTheSocketDirectoryCannotBeCreated() throws IOException {
    Files.writeString(directory.resolve("run"), "a file");

    var failed =
        assertInstanceOf(
            OpenResult.Failed.class, ControlServer.open(socket(), (_, _) -> {}, _ -> ROOT));

    assertTrue(failed.reason().contains(directory.resolve("run").toString()), failed.reason());
  }

  @Test
  void closedServerLeavesNoFileAndDisconnects() throws IOException {
    ControlServer server = start(ControlLimits.DEFAULT, EVERYBODY);
    SocketChannel client = connect();
    send(client, "ping\n");
    client.read(ByteBuffer.allocate(1));

    server.close();

    assertFalse(Files.exists(socket()));
    assertEquals("k|done||", receiveAll(client));
  }

  @Test
  void clientWithoutAThreadIsDisconnectedAndTheNextIsServed() throws IOException {
    start(limits(1, GENEROUS, GENEROUS), EVERYBODY);

    try (ThreadShortage _ = ThreadShortage.of("control client")) {
      assertEquals("", receiveAll(connect()));
    }

    assertEquals("ok", firstLine("ping"));
  }
}
