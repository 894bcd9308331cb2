package heartbeat4j.daemon.replication;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.linux.database.DatabaseDriver;
import heartbeat4j.linux.database.slots.SlotEvent;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A daemon whose event loop is the test's thread, and whose clock the test moves. */
final class FakeReplicationHost implements ReplicationHost, CoreState {
  private record Timer(Moment at, Runnable work) {}

  final FakeDriver driver = new FakeDriver();
  final List<ReplicationMessage> sent = new ArrayList<>();
  final List<Boolean> checkResults = new ArrayList<>();
  final List<String> log = new CopyOnWriteArrayList<>();
  Generation generation = new Generation(1);
  boolean managed = true;
  boolean active;
  int openedDrivers;

  private final Path directory;
  private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
  private final List<Timer> timers = new ArrayList<>();
  private volatile Moment now = new Moment(1_000_000_000_000L);

  FakeReplicationHost(Path directory) {
    this.directory = directory;
  }

  /** Handles the results of other threads, without moving the clock, until the fact holds. */
  void runUntil(BooleanSupplier fact) throws InterruptedException {
    long start = System.nanoTime();
    while (!fact.getAsBoolean()) {
      assertTrue(System.nanoTime() - start < TimeUnit.SECONDS.toNanos(30), log::toString);
      Runnable work = queue.poll(5, TimeUnit.MILLISECONDS);
      if (work != null) {
        work.run();
      }
      advance(Duration.ZERO);
    }
  }

  void advance(Duration time) {
    now = now.plus(time);
    List<Timer> due = timers.stream().filter(it -> now.hasReached(it.at())).toList();
    timers.removeAll(due);
    due.forEach(it -> it.work().run());
  }

  @Override
  public Moment now() {
    return now;
  }

  @Override
  public void post(Runnable work) {
    queue.add(work);
  }

  @Override
  public void schedule(Duration delay, Runnable work) {
    timers.add(new Timer(now.plus(delay), work));
  }

  @Override
  public void broadcast(List<Message.Text> fields) {
    sent.add(ReplicationCodec.decode(fields).orElseThrow().message());
  }

  @Override
  public void reportCheck(Event.CheckFinished result) {
    checkResults.add(result.good());
  }

  @Override
  public void record(String database, SlotEvent event) {
    log.add(event.toString());
  }

  @Override
  public void log(Notice notice) {
    log.add(notice.toString());
  }

  @Override
  public Path stateDirectory() {
    return directory;
  }

  @Override
  public DatabaseDriver openDriver(DatabaseResource database) {
    openedDrivers++;
    return driver;
  }

  @Override
  public Optional<String> findOwnAddress(String networkInterface, boolean prefersIpv6) {
    return Optional.of("192.0.2.1");
  }

  @Override
  public Generation generation() {
    return generation;
  }

  @Override
  public List<NodeName> deadPeers() {
    return List.of();
  }

  @Override
  public Set<NodeName> standbyNodes() {
    return Set.of();
  }

  @Override
  public boolean isBarred(GroupName group) {
    return false;
  }

  @Override
  public boolean isGivingUp(GroupName group, Resource resource) {
    return false;
  }

  @Override
  public List<NodeName> unhealthyNodes(GroupName group) {
    return List.of();
  }

  @Override
  public boolean owns(GroupName group) {
    return false;
  }

  @Override
  public boolean isEnabledAndManaged(GroupName group, Resource resource) {
    return managed;
  }

  @Override
  public boolean mayBeActive(Resource resource) {
    return active;
  }
}
