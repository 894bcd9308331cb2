package heartbeat4j.daemon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.model.step.StateChange;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class HistoryTest {
  private static final String SECRET = "Db::hunter2";

  @TempDir Path directory;

  private final AtomicLong uptime = new AtomicLong(10_000);
  private final AtomicLong stored = new AtomicLong();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final List<Failover> completed = new CopyOnWriteArrayList<>();
  private final List<History> opened = new ArrayList<>();

  @AfterEach
  void close() {
    opened.forEach(History::close);
  }

  private ClockReading clock() {
    long now = uptime.get();
    return new ClockReading(1, now, 1_000_000 + now);
  }

  private History history(Path state) {
    History history =
        new History(
            "bob", new HistoryFiles(state), this::clock, Duration.ofMillis(5), warnings::add);
    history.addListener(
        new History.Listener() {
          @Override
          public void onEventRecorded(HistoryEvent event) {
            stored.incrementAndGet();
          }

          @Override
          public void onFailoverCompleted(Failover failover) {
            completed.add(failover);
          }
        });
    opened.add(history);
    return history;
  }

  private static void await(BooleanSupplier state) throws InterruptedException {
    while (!state.getAsBoolean()) {
      Thread.sleep(5);
    }
  }

  private static HistoryEvent numbered(long number) {
    return HistoryEvent.of(EventKind.COMMAND).withMillis(number);
  }

  private HistoryReport report(List<Group> groups, long seconds, HistoryCollector.Pages pages) {
    HistoryCollector collector = new HistoryCollector(this::clock, groups, 1);
    collector.fetch("bob", seconds, pages);
    return collector.buildReport();
  }

  private HistoryReport report(History history) {
    return report(List.of(), 9999, (age, before) -> history.encodePage(age, before));
  }

  private void awaitWritten(History history) throws InterruptedException {
    await(() -> HistoryPage.decode(history.encodePage(0, 0)).orElseThrow().problem().isEmpty());
  }

  @Test
  void aFullQueueDropsEventsAndRecordsHowMany() throws InterruptedException {
    History history = history(directory);
    LongStream.range(0, History.QUEUE_MAX + 7).forEach(i -> history.record(numbered(i)));

    history.start();
    await(() -> stored.get() == History.QUEUE_MAX + 1);

    List<TimedEvent> events = report(history).events();
    assertEquals(History.QUEUE_MAX + 1, events.size());
    assertEquals("7 events were lost (queue full)", events.getLast().event().describe());
  }

  @Test
  void anUnusableDiskIsReportedOnceAndWrittenWhenItRecovers() throws Exception {
    Path state = directory.resolve("unmounted");
    History history = history(state);
    history.start();
    int count = 2500;
    for (int i = 0; i < count; i++) {
      history.record(numbered(i).withDetail("x".repeat(1000)));
    }
    await(() -> stored.get() == count && !warnings.isEmpty());
    HistoryReport inMemory = report(history);
    assertEquals(count - 1, inMemory.events().getLast().event().millis());
    assertTrue(inMemory.sources().getFirst().problem().contains("in memory only"));

    assertEquals(1, warnings.size());
    Files.createDirectory(state);
    await(() -> last(state) == count - 1);
  }

  private byte[] record(HistoryEvent event) {
    return RecordFormat.encode(new StoredEvent("bob", clock(), MessageId.NONE, Map.of(), event));
  }

  private static List<StoredEvent> onDisk(Path state) {
    try {
      return HistoryPage.decodeEvents(new HistoryFiles(state).read());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static long last(Path state) {
    List<StoredEvent> events = onDisk(state);
    return events.isEmpty() ? -1 : events.getLast().event().millis();
  }

  @Test
  void recordsEvictedBeforeBeingWrittenBecomeAGapEvent() throws InterruptedException {
    RecordBuffer buffer = new RecordBuffer();
    buffer.add(record(numbered(0)));
    buffer.add(new byte[RecordBuffer.BYTES_MAX]);
    buffer.add(record(numbered(2)));
    HistoryWriter writer =
        new HistoryWriter(new HistoryFiles(directory), buffer, Duration.ZERO, warnings::add);

    Thread thread = Thread.ofPlatform().daemon().start(writer::run);
    await(() -> last(directory) == 2);
    writer.close(Duration.ZERO);
    thread.join();

    assertEquals(
        List.of(History.gapEvent(2, "disk_unavailable"), numbered(2)),
        onDisk(directory).stream().map(StoredEvent::event).toList());
  }

  private void record(History history, long after, EventKind kind, String peer, String group) {
    uptime.addAndGet(after);
    history.record(
        HistoryEvent.of(kind)
            .withPeer(peer)
            .withGroup(group)
            .withReason("node_failure")
            .withMillis(3000));
  }

  @Test
  void aFailoverIsReportedOnceWithItsStagesAndOutlivesTheDaemon() throws InterruptedException {
    History history = history(directory);
    history.start();
    record(history, 0, EventKind.NODE_DEAD, "alice", "");
    record(history, 500, EventKind.FENCED, "alice", "");
    record(history, 1, EventKind.GROUP_ACQUIRED, "alice", "web");
    record(history, 20, EventKind.GROUP_RUNNING, "", "web");
    record(history, 2, EventKind.ADDRESS_ANNOUNCED, "", "web");
    await(() -> stored.get() == 5);
    uptime.addAndGet(2000);
    await(() -> !completed.isEmpty() && onDisk(directory).size() == 5);
    history.close();

    History next = history(directory);
    next.start();
    await(() -> !report(next).failovers().isEmpty());

    Failover failover = completed.getFirst();
    assertEquals("{DETECT=3000, FENCE=500, START=20, ANNOUNCE=22}", "" + failover.stageDurations());
    assertEquals(1_007_000, failover.startMillis());
    assertEquals(List.of(failover), completed);
    assertEquals(List.of(failover), report(next).failovers());
  }

  @Test
  void groupRunsSinceItsLastStartNotSinceItsAdoption() throws InterruptedException {
    History history = history(directory);
    history.start();
    record(history, 0, EventKind.RESOURCE_START, "", "web");
    record(history, 0, EventKind.RESOURCE_START, "", "db");
    record(history, 5000, EventKind.GROUP_STOPPED, "", "db");
    record(history, 0, EventKind.GROUP_RUNNING, "", "web");
    await(() -> stored.get() == 4);

    assertEquals(OptionalLong.of(1_010_000), report(history).runningSince("web", "bob"));
    assertEquals(OptionalLong.empty(), report(history).runningSince("web", "alice"));
    assertEquals(OptionalLong.empty(), report(history).runningSince("db", "bob"));
  }

  @Test
  void daemonKeepsTheMovesOfANodeThatNoLongerAnswers() throws InterruptedException {
    History history = history(directory);
    history.start();
    record(history, 0, EventKind.GROUP_ACQUIRED, "alice", "web");
    await(() -> stored.get() == 1);
    List<HistoryCollector.Pages> answers =
        new ArrayList<>(List.of(history::encodePage, (_, _) -> ""));
    RecentHistory reader = new RecentHistory(this::clock, _ -> answers.removeFirst());

    HistoryReport first = reader.read(List.of("bob"), List.of());
    HistoryReport second = reader.read(List.of("bob"), List.of());

    assertEquals(1, first.failovers().size());
    assertEquals(first.failovers(), second.failovers());
    assertFalse(second.sources().getFirst().included());
  }

  @Test
  void aShortPeriodFetchesOnlyThePagesThatItNeeds() throws InterruptedException {
    History history = history(directory);
    history.start();
    for (int i = 0; i < 3000; i++) {
      uptime.addAndGet(1000);
      history.record(numbered(i));
    }
    await(() -> stored.get() == 3000);

    int size = report(List.of(), 900, (s, b) -> history.encodePage(s, b)).events().size();

    assertTrue(size > 900 && size < 2000, size + " events");
  }

  @Test
  void aPeersPagesArriveDespiteLossAndDuplicatesAndHoldNoSecret() throws InterruptedException {
    History bob = history(directory);
    bob.start();
    Random random = new Random(1);
    for (int i = 0; i < 700; i++) {
      uptime.addAndGet(random.nextInt(1000));
      bob.record(numbered(i).withGroup(SECRET).withResource("Old::swordfish").withDetail("x"));
    }
    await(() -> stored.get() == 700);
    awaitWritten(bob);
    AtomicReference<PeerHistoryExchange> alice = new AtomicReference<>();
    AtomicLong packets = new AtomicLong();
    Group group = Group.parse(new GroupName(SECRET), "bob " + SECRET).orElseThrow();
    PeerHistoryExchange.PageSource pages = (s, b) -> bob.encodeRedactedPage(s, b, List.of(group));
    PeerHistoryExchange server =
        new PeerHistoryExchange("bob", pages, it -> deliver(packets, alice.get(), "bob", it));
    alice.set(new PeerHistoryExchange("alice", pages, it -> deliver(packets, server, "alice", it)));

    HistoryReport report = report(List.of(group), 9999, (s, b) -> fetch(alice.get(), s, b));

    assertEquals(List.of(new HistoryReport.Source("bob", true, "")), report.sources());
    assertEquals(
        LongStream.range(0, 700).boxed().toList(),
        report.events().stream().map(it -> it.event().millis()).toList());
    HistoryEvent first = report.events().getFirst().event();
    assertEquals(SECRET, first.group());
    assertTrue(first.resource().matches("Old#[0-9a-f]+"), first.resource());
    assertEquals("", first.detail());
    String sent = HistoryPage.decode(pages.page(1, Long.MAX_VALUE)).orElseThrow().toString();
    assertFalse(sent.contains("hunter2") || sent.contains("swordfish"));
  }

  /** Loses every fifth message, and delivers the others twice. */
  private static void deliver(
      AtomicLong count, PeerHistoryExchange to, String from, List<Message.Text> fields) {
    if (count.incrementAndGet() % 5 != 0) {
      to.onMessage(from, 1, fields);
      to.onMessage(from, 1, fields);
    }
  }

  private static String fetch(PeerHistoryExchange exchange, long seconds, long before)
      throws IOException {
    try {
      return exchange.fetchPage("bob", seconds, before, Duration.ofMinutes(1)).orElseThrow();
    } catch (InterruptedException _) {
      throw new InterruptedIOException();
    }
  }

  @Test
  void fetchFromASilentPeerIsEmptyAndAMalformedPageIsReported() throws InterruptedException {
    var exchange = new PeerHistoryExchange("alice", (_, _) -> "", _ -> {});

    assertEquals(Optional.empty(), exchange.fetchPage("bob", 1, 1, Duration.ofMillis(1)));
    HistoryReport.Source source = report(List.of(), 1, (_, _) -> "AAAA").sources().getFirst();
    assertFalse(source.included());
    assertTrue(source.problem().contains("unknown format"), source.problem());
  }

  @Test
  void aReplayedRequestIsNotServed() throws InterruptedException {
    List<Long> served = new CopyOnWriteArrayList<>();
    var bob = new PeerHistoryExchange("bob", (seconds, _) -> "" + served.add(seconds), _ -> {});
    List<List<Message.Text>> requests = new ArrayList<>();
    var alice = new PeerHistoryExchange("alice", (_, _) -> "", requests::add);
    for (int seconds = 0; seconds < 3; seconds++) {
      while (requests.size() == seconds) {
        assertTrue(alice.fetchPage("bob", seconds, 0, Duration.ofMillis(1)).isEmpty());
      }
    }

    List.of(0, 1, 0, 1, 0).forEach(i -> bob.onMessage("alice", 7, requests.get(i)));
    bob.onMessage("alice", 6, requests.get(2));
    bob.onMessage("alice", 8, requests.get(0));
    bob.onMessage("alice", 8, requests.get(2));

    await(() -> served.size() >= 4);
    assertEquals(List.of(0L, 1L, 0L, 2L), served);
  }

  @Test
  void redactionTagCannotBeDerivedFromOneGuessedResource() {
    Group guess = Group.parse(new GroupName(SECRET), "bob " + SECRET).orElseThrow();
    Group other = Group.parse(new GroupName("Db::two"), "bob Db::two").orElseThrow();
    String guessed = ResourceLabels.hashSuffixLabeler(List.of(guess)).apply(SECRET);
    String configured = ResourceLabels.hashSuffixLabeler(List.of(guess, other)).apply(SECRET);
    String removed = ResourceLabels.hashSuffixLabeler(List.of(other)).apply(SECRET);

    assertEquals(3, Stream.of(guessed, configured, removed).distinct().count());
    assertEquals(SECRET, ResourceLabels.labelResolver(List.of(other, guess)).apply(configured));
    assertEquals(removed, ResourceLabels.labelResolver(List.of(other, guess)).apply(removed));
  }

  /** Another user gets the resources with their passwords masked, and the tags. */
  @Test
  void aTagDoesNotDependOnALabelledPassword() {
    List<String> tags =
        Stream.of("Db::password=hunter2", "Db::password=***")
            .map(it -> {
              Group line = Group.parse(new GroupName(it), "alice " + it).orElseThrow();
              return ResourceLabels.hashSuffixLabeler(List.of(line)).apply(it);
            })
            .toList();

    assertEquals(tags.getFirst(), tags.getLast());
  }

  @Test
  void anErrorInRecordingOrInAListenerIsLoggedOnceAndStopsNothing() throws InterruptedException {
    History history = history(directory);
    history.addListener(
        new History.Listener() {
          @Override
          public void onEventRecorded(HistoryEvent event) {
            throw new IllegalStateException("listener");
          }
        });
    history.start();
    StepRecorder recorder = new StepRecorder(history);

    step(recorder, new StateChange.PeerLeft(null));
    step(recorder, new StateChange.PeerLeft(NodeName.of("alice")));
    step(recorder, new StateChange.PeerLeft(NodeName.of("carol")));

    await(() -> stored.get() == 2);
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().contains("NullPointerException"), warnings::toString);
  }

  private static void step(StepRecorder recorder, StateChange... changes) {
    recorder.onStep(new Moment(0), new Event.TimePassed(), List.of(changes), List.of());
  }

  @Test
  void releaseNamesTheFailedChecks() throws InterruptedException {
    History history = history(directory);
    history.start();
    GroupName web = new GroupName("web");

    step(
        new StepRecorder(history),
        new StateChange.OwnerChanged(
            List.of(web),
            false,
            Optional.empty(),
            OwnershipReason.HEALTH,
            List.of("Db", "Web"),
            ""));

    await(() -> stored.get() == 1);
    assertEquals("Db, Web", report(history).events().getLast().event().subject());
  }

  @Test
  void quorumHealthChecksAndMonitorsAreRecorded() throws InterruptedException {
    History history = history(directory);
    history.start();
    GroupName web = new GroupName("web");

    step(
        new StepRecorder(history),
        new StateChange.QuorumChanged(false, "1 of 3 votes"),
        new StateChange.QuorumChanged(true, ""),
        new StateChange.CheckChanged(new CheckName("disk"), false, "exit\ncode 1"),
        new StateChange.CheckChanged(new CheckName("disk"), true, ""),
        new StateChange.MonitorFailed(web, Resource.parse("nginx"), "exit code 3"),
        new StateChange.GroupHealth(web, false, "nginx failed"));

    await(() -> stored.get() == 6);
    assertEquals(
        List.of(
            "quorum lost: 1 of 3 votes",
            "quorum gained",
            "health check disk failed: exit code 1",
            "health check disk recovered",
            "resource nginx failed (monitor): exit code 3",
            "this node is unhealthy for group web: nginx failed"),
        report(history).events().stream().map(it -> it.event().describe()).toList());
  }

  @Test
  void reportOfALargeClusterKeepsOnlyEachNodesNewestEvents() throws InterruptedException {
    History history = history(directory);
    history.start();
    LongStream.range(0, 500).forEach(i -> history.record(numbered(i).withUser("x".repeat(999))));
    await(() -> stored.get() == 500);
    HistoryCollector collector = new HistoryCollector(this::clock, List.of(), 16);

    collector.fetch("bob", 9999, history::encodePage);

    HistoryReport report = collector.buildReport();
    assertTrue(report.events().size() < 500);
    assertEquals(499, report.events().getLast().event().millis());
    assertTrue(report.sources().getFirst().problem().startsWith("older events are missing"));
  }

  @Test
  void aRedactedEventNamesAddressesAndScriptsOnly() {
    HistoryEvent event =
        HistoryEvent.of(EventKind.RESOURCE_START)
            .withGroup("10.0.0.1/24/eth0")
            .withResource(SECRET)
            .withOutcome("exit 1")
            .withDetail("wrong password hunter2")
            .redacted();

    assertEquals("start of Db failed (exit 1)", event.describe());
    assertEquals("10.0.0.1/24/eth0", event.group());
  }
}
