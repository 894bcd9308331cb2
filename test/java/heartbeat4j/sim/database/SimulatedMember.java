package heartbeat4j.sim.database;

import static heartbeat4j.sim.checks.Verifier.require;
import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.Replication;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.model.StoredCopy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The real replication rules in one daemon process. It performs their actions on the simulated
 * host, and checks that they keep to the contract of those actions.
 */
public final class SimulatedMember {
  /** More steps in one simulated second are a busy loop. */
  private static final int STEPS_MAX = 5_000;

  /** How long the driver waits for a server that does not answer. */
  private static final long INSPECTION_LIMIT = 2 * SECOND;

  private final SimulatedDatabase database;
  private final DaemonHost host;
  private final SimulatedServer server;
  private final RecordFile file;
  private final SimulatedDriver driver;
  private final Saboteur saboteur;
  private final Replication rules;
  private final Map<Long, Consumer<ReplicationAction.Reply>> requests = new TreeMap<>();
  private ReplicationSettings settings;
  private List<NodeName> deadMembers = List.of();
  private ReplicationEvent.AvoidedMembersChanged avoidedMembers =
      ReplicationEvent.AvoidedMembersChanged.NONE;
  private long lastRequest;
  private boolean storing;
  private boolean inspecting;

  /** Whether an operation other than a checkpoint runs. */
  private boolean operating;

  private Moment wakePlanned = Moment.NEVER;
  private long second;
  private int steps;

  SimulatedMember(SimulatedDatabase database, DaemonHost host, ReplicationSettings settings) {
    this.database = database;
    this.host = host;
    this.settings = settings;
    this.server = database.server(settings.self());
    this.file = database.file(settings.self());
    this.driver = new SimulatedDriver(database, server, host);
    this.saboteur = new Saboteur(database, this, driver);
    this.rules =
        new Replication(
            host.now(),
            settings,
            file.read(),
            database.random().nextLong(),
            () -> database.now() / SECOND);
  }

  /** The first step. */
  public void begin() {
    step(new ReplicationEvent.TimePassed());
    if (file.isRetired()) {
      step(new ReplicationEvent.RecordRetired());
    }
  }

  public NodeName name() {
    return settings.self();
  }

  public ReplicationSettings settings() {
    return settings;
  }

  public ReplicationView view() {
    return rules.view(host.now());
  }

  /** Whether no request is open and no operation runs. */
  boolean isIdle() {
    return requests.isEmpty() && !operating;
  }

  boolean hasOpenRequest() {
    return !requests.isEmpty();
  }

  // ---- events; the caller runs in the daemon ----

  public void configure(ReplicationSettings changed) {
    if (!changed.equals(settings)) {
      settings = changed;
      step(new ReplicationEvent.SettingsChanged(changed));
    }
  }

  void setDeadMembers(List<NodeName> members) {
    if (!members.equals(deadMembers)) {
      deadMembers = members;
      step(new ReplicationEvent.DeadMembersChanged(members));
    }
  }

  void setAvoidedMembers(ReplicationEvent.AvoidedMembersChanged members) {
    if (!members.equals(avoidedMembers)) {
      avoidedMembers = members;
      step(members);
    }
  }

  void setCommonReplica(Optional<NodeName> node) {
    step(new ReplicationEvent.CommonReplicaChanged(node));
  }

  public void receive(NodeName sender, ReplicationMessage message) {
    step(new ReplicationEvent.MessageArrived(sender, message));
  }

  /** Returns the identifier for {@link #cancel}. The reply arrives as a later task. */
  public long request(ReplicationRequest request, Consumer<ReplicationAction.Reply> whenDone) {
    long id = ++lastRequest;
    requests.put(id, whenDone);
    if (request instanceof ReplicationRequest.AcceptLoss) {
      database.ledger().onLossAccepted(server);
    }
    step(new ReplicationEvent.Requested(id, request));
    saboteur.onRequested(request);
    return id;
  }

  public void cancel(long id) {
    if (requests.remove(id) != null) {
      step(new ReplicationEvent.Cancelled(id));
    }
  }

  /** Runs the task in the daemon. */
  void schedule(long delay, Runnable task) {
    host.schedule(delay, task);
  }

  /** Makes a request from outside the daemon, and gives it up after the limit. */
  void submit(ReplicationRequest request, long limit, Consumer<ReplicationAction.Reply> whenDone) {
    schedule(
        0,
        () -> {
          database.trace(name(), "REQUEST " + request);
          long id = request(request, whenDone);
          schedule(limit, () -> cancel(id));
        });
  }

  void submit(ReplicationRequest request, long limit) {
    submit(request, limit, _ -> {});
  }

  private void step(ReplicationEvent event) {
    if (!isAlive()) {
      return;
    }
    countStep();
    for (ReplicationAction action : rules.step(host.now(), event)) {
      perform(action);
      if (!host.survives(action)) {
        return;
      }
    }
    planWake();
  }

  private boolean isAlive() {
    return database.member(name()).filter(this::equals).isPresent();
  }

  private void countStep() {
    steps = database.now() / SECOND == second ? steps + 1 : 1;
    second = database.now() / SECOND;
    require(steps < STEPS_MAX, "the rules on %s do not come to rest at %d s", name(), second);
  }

  private void planWake() {
    Moment due = rules.wakeAt();
    if (due.compareTo(wakePlanned) < 0) {
      wakePlanned = due;
      schedule(
          host.now().hasReached(due) ? 0 : due.since(host.now()).toNanos() + 1, () -> wake(due));
    }
  }

  private void wake(Moment planned) {
    if (planned.equals(wakePlanned)) {
      wakePlanned = Moment.NEVER;
      if (host.now().hasReached(rules.wakeAt())) {
        step(new ReplicationEvent.TimePassed());
      } else {
        planWake();
      }
    }
  }

  // ---- actions ----

  private void perform(ReplicationAction action) {
    switch (action) {
      case ReplicationAction.Broadcast(ReplicationMessage message) -> {
        if (message instanceof ReplicationMessage.Accept accept) {
          database.ledger().onProposed(settings.members(), accept.ballot(), accept.record());
        }
        saboteur.onBroadcast(message);
        host.broadcast(message);
      }
      case ReplicationAction.Store(StoredCopy copy) -> store(copy);
      case ReplicationAction.Inspect _ -> inspect();
      case ReplicationAction.Run(long id, DriverOperation operation) -> run(id, operation);
      case ReplicationAction.KeepLog(boolean more) -> server.keepLog(more);
      case ReplicationAction.Recheck(long id) ->
          schedule(server.host().checkNanos, () -> step(new ReplicationEvent.Rechecked(id)));
      case ReplicationAction.Reply reply -> reply(reply);
      case ReplicationAction.ReportEligibility result -> host.reportEligibility(result);
      case ReplicationAction.Log(Notice notice) ->
          database.trace(
              name(), notice.level().word() + ": " + notice.line() + " " + notice.reason());
    }
  }

  private void store(StoredCopy copy) {
    require(!storing, "%s stores two copies at once", name());
    storing = true;
    file.beginWrite(copy);
    if (database.sabotage() == ReplicationSabotage.ANSWER_BEFORE_FSYNC) {
      schedule(0, () -> onStored(true));
      schedule(database.duration(4 * MILLISECOND), () -> file.endWrite(true));
    } else {
      schedule(database.duration(4 * MILLISECOND), this::finishStore);
    }
  }

  /** A write that fails at its last fsync has replaced the file all the same. */
  private void finishStore() {
    if (file.isHung()) {
      schedule(100 * MILLISECOND, this::finishStore);
      return;
    }
    boolean writable = host.isStateDirectoryWritable();
    boolean durable = writable && !database.fails();
    file.endWrite(durable || (writable && database.random().nextBoolean()));
    onStored(durable);
  }

  private void onStored(boolean durable) {
    storing = false;
    step(new ReplicationEvent.StoreFinished(durable));
  }

  private void inspect() {
    require(!inspecting, "%s inspects twice at once", name());
    inspecting = true;
    schedule(
        database.duration(MILLISECOND) + (server.isRunning() ? 0 : server.host().logReadNanos),
        () -> {
          DatabaseState state = saboteur.forge(server.inspect());
          boolean silent = state.activity() == DatabaseState.Activity.UNRESPONSIVE;
          schedule(
              silent ? INSPECTION_LIMIT : database.duration(MILLISECOND), () -> onInspected(state));
        });
  }

  private void onInspected(DatabaseState state) {
    inspecting = false;
    step(
        database.fails()
            ? new ReplicationEvent.InspectionFailed("of a simulated fault")
            : new ReplicationEvent.Inspected(state));
  }

  private void run(long id, DriverOperation operation) {
    require(!operating, "%s runs %s during another operation", name(), operation);
    boolean exclusive = !(operation instanceof DriverOperation.Checkpoint);
    operating = exclusive;
    database.trace(name(), "driver begins " + operation);
    saboteur.run(
        operation,
        outcome -> {
          operating &= !exclusive;
          database.trace(name(), "driver ends " + operation + " " + outcome);
          step(new ReplicationEvent.OperationFinished(id, outcome));
        });
  }

  private void reply(ReplicationAction.Reply reply) {
    Consumer<ReplicationAction.Reply> whenDone = requests.remove(reply.id());
    require(whenDone != null, "%s answers request %d, which is not open", name(), reply.id());
    if (reply.result() == ReplicationRequest.Result.FAILED) {
      database.trace(name(), "request fails: " + reply.text());
    }
    schedule(0, () -> whenDone.accept(reply));
  }
}
