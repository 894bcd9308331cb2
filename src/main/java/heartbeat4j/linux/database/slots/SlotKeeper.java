package heartbeat4j.linux.database.slots;

import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.cluster.SlotFile;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.slots.ServerSlots.Slot;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.OutsideReader;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.SlotStatus;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * Maintains the local server's slots in the background, so that no inspection or operation waits
 * for them. A database without slots and outside readers costs it no session and no thread.
 */
public final class SlotKeeper implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration INTERVAL_AFTER_FAILURE = Duration.ofSeconds(3);

  /** A change of the primary or a restart can break off a pass or two. */
  private static final int FAILURES_MAX = 3;

  /** A replica and pg_receivewal connect again every 5 s. */
  private static final Duration READER_RETURN_MAX = Duration.ofSeconds(30);

  /** Each inspection takes them; further ones would be dropped. */
  private final Queue<SlotEvent> events = new ArrayBlockingQueue<>(16);

  private final SlotReaders readers = new SlotReaders(events::offer);
  private final Lock passLock = new ReentrantLock();
  private final SlotSession local = new SlotSession();
  private final SlotSession upstream = new SlotSession();

  /** Absent unless the last inspection has found a server that answers. */
  private volatile Optional<Inputs> inputs = Optional.empty();

  private volatile Result result = Result.NONE;
  private volatile Optional<UnmetCondition> failure = Optional.empty();
  private volatile long dueAt = System.nanoTime();
  private Optional<Thread> worker = Optional.empty();
  private int failedPasses;

  /** The directory of the slots when it was last listed, and whether it had any. */
  private Optional<PathStamp> listed = Optional.empty();

  private boolean hasSlots;

  /** When an inspection has last found no running primary. */
  private volatile long notPrimaryAt = System.nanoTime();

  private record Inputs(
      PostgresqlCluster cluster,
      Postmaster postmaster,
      DatabaseState state,
      ReplicationMembers members) {}

  /** What the last pass has found for a server in that role. */
  private record Result(Data role, SlotStatus status, List<UnmetCondition> unmet) {
    static final Result NONE = new Result(Data.NONE, SlotStatus.NONE, List.of());
  }

  private interface Step {
    void run() throws IOException;
  }

  /** For each inspection. Returns the readiness with the result of the last pass. */
  public ServerReadiness update(
      PostgresqlCluster cluster,
      Optional<Postmaster> postmaster,
      DatabaseState state,
      ReplicationMembers members,
      boolean hasOutsideReaders) {
    if (!state.isRunningAsPrimary()) {
      notPrimaryAt = System.nanoTime();
    }
    if (postmaster.isEmpty() || state.activity() != Activity.READY || state.origin().replaced()) {
      close();
      return state.readiness();
    }
    inputs = Optional.of(new Inputs(cluster, postmaster.get(), state, members));
    if (state.primary().isPresent() || state.streaming()) {
      readers.reportDiscardedLog(state);
    }
    if (System.nanoTime() - dueAt >= 0 && worker.filter(it -> !Threads.hasEnded(it)).isEmpty()) {
      boolean needed = hasOutsideReaders || members.primaryHasSlots() || usesSlots(cluster);
      if (needed) {
        worker = Threads.tryStart("database slots", this::runPass);
      } else if (passLock.tryLock()) {
        closeSessions();
        result = Result.NONE;
        failure = Optional.empty();
        passLock.unlock();
      }
    }
    Result last = result;
    return last.role == state.data()
        ? state.readiness().with(last.unmet).with(failure.stream().toList()).withSlots(last.status)
        : state.readiness().with(failure.stream().toList());
  }

  private boolean usesSlots(PostgresqlCluster cluster) {
    try {
      PathStamp stamp = PathStamp.of(cluster.slotDirectory());
      if (!listed.equals(Optional.of(stamp))) {
        hasSlots = !cluster.files().list(stamp.path()).isEmpty();
        listed = Optional.of(stamp);
      }
      return hasSlots || cluster.config().synchronizesSlots() || new SlotFile(cluster).exists();
    } catch (IOException _) {
      // The inspection must not fail for this. A pass asks the server instead.
      return true;
    }
  }

  /** It blocks. Before a planned move, it also finds a slot that the primary has not reported. */
  public void runPass() {
    passLock.lock();
    try {
      inputs.ifPresent(this::runSteps);
    } finally {
      passLock.unlock();
    }
  }

  /** No step depends on the success of another. */
  private void runSteps(Inputs given) {
    Optional<String> cause = Optional.empty();
    Step inRole =
        given.state.primary().isPresent() ? () -> observe(given) : () -> followPrimary(given);
    for (Step step : List.of(() -> updateNodeSlots(given), inRole)) {
      try {
        step.run();
      } catch (IOException | RuntimeException e) {
        cause = Optional.of(String.valueOf(e.getMessage()));
      }
    }
    failedPasses = cause.isEmpty() ? 0 : failedPasses + 1;
    String remedy =
        "remove that cause; if all slots are in use, raise max_replication_slots and run"
            + " ha replica apply --restart";
    failure =
        cause
            .filter(_ -> failedPasses >= FAILURES_MAX)
            .map(it -> new UnmetCondition(Kind.SLOTS_NOT_MAINTAINED, it, remedy));
    dueAt = System.nanoTime() + (failedPasses > 1 ? INTERVAL_AFTER_FAILURE : INTERVAL).toNanos();
  }

  private SlotSession connect(Inputs given) throws IOException {
    return local.connect(given.cluster, ConnectionStrings.local(given.postmaster));
  }

  private void updateNodeSlots(Inputs given) throws IOException {
    if (new ManagedSettings(given.cluster).refreshStandbySlots()) {
      given.postmaster.process().signal(ClusterProcesses.SIGHUP);
    }
    new NodeSlots(given.cluster, connect(given), given.members)
        .update(ServerSlots.read(local), given.state.logEnd().offset());
  }

  private void observe(Inputs given) throws IOException {
    upstream.close();
    ServerSlots own = ServerSlots.read(connect(given));
    SlotFile file = new SlotFile(given.cluster);
    List<OutsideReader> found = readers.observe(file, local, own, given.state);
    List<String> awaited =
        file.read().entrySet().stream()
            .filter(it -> it.getValue() == SlotFile.State.AWAITED)
            .map(Map.Entry::getKey)
            .filter(_ -> System.nanoTime() - notPrimaryAt >= READER_RETURN_MAX.toNanos())
            .toList();
    String remedy =
        "connect it to the virtual IP, or drop its slot. If its log says \"forked off\" or \"not in"
            + " this server's history\", it has log that a failover discarded: copy it again";
    result =
        new Result(
            Data.PRIMARY,
            new SlotStatus(found, 0, List.of()),
            describe(Kind.SLOT_NOT_FOLLOWED, awaited, remedy));
  }

  /** Only the primary from which the server streams can make it drop a slot. */
  private void followPrimary(Inputs given) throws IOException {
    PostgresqlCluster cluster = given.cluster;
    String address = given.state.upstream();
    // A slot that the primary lacks would keep the server from streaming.
    boolean namesSlot = !cluster.config().value("primary_slot_name").orElse("").isEmpty();
    if (!given.state.streaming()
        && (!namesSlot || address.isEmpty() || address.equals(DatabaseState.DETACHED))) {
      upstream.close();
      return;
    }
    String target = ConnectionStrings.source(cluster.instance(), address);
    ServerSlots primary;
    try {
      primary =
          ServerSlots.read(
              upstream.connect(
                  cluster, target + " replication=database application_name='heartbeat (slots)'"));
    } catch (IOException e) {
      if (given.state.streaming()) {
        throw e;
      }
      return;
    }
    if (primary.inRecovery() || !primary.systemId().equals(given.state.systemId())) {
      return;
    }
    NodeName self = given.members.self();
    boolean offered = primary.nodeSlots().containsKey(ReplicaNames.slotName(self));
    if (new ManagedSettings(cluster).refreshUpstreamSlot(address, self, offered)) {
      given.postmaster.process().signal(ClusterProcesses.SIGHUP);
    }
    if (given.state.streaming()) {
      copy(given, primary);
    }
  }

  private void copy(Inputs given, ServerSlots primary) throws IOException {
    SlotCopies copies = new SlotCopies(new SlotFile(given.cluster), connect(given), primary);
    try {
      copies.update(ServerSlots.read(local));
    } finally {
      List<Slot> missing = copies.findMissing(ServerSlots.read(connect(given)));
      // The primary has a note about the logical slots that no replica can have.
      boolean synchronizes = given.cluster.config().synchronizesSlots();
      List<String> expected =
          missing.stream()
              .filter(it -> !it.logical() || (it.failover() && synchronizes))
              .map(Slot::name)
              .toList();
      result =
          new Result(
              Data.REPLICA,
              new SlotStatus(List.of(), 0, missing.stream().map(Slot::name).toList()),
              describe(
                  Kind.SLOT_NOT_COPIED, expected, "wait until the slot's reader has advanced"));
    }
  }

  private static List<UnmetCondition> describe(Kind kind, List<String> slots, String remedy) {
    return slots.isEmpty()
        ? List.of()
        : List.of(new UnmetCondition(kind, String.join(", ", slots), remedy));
  }

  /** Returns each event once. */
  public List<SlotEvent> takeEvents() {
    return Stream.generate(events::poll).takeWhile(Objects::nonNull).toList();
  }

  private void closeSessions() {
    local.close();
    upstream.close();
  }

  /** The next {@link #update} continues. */
  @Override
  public void close() {
    inputs = Optional.empty();
    closeSessions();
  }
}
