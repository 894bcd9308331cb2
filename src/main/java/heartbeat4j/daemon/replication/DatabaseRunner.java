package heartbeat4j.daemon.replication;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.ReplicatedDatabase;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Event.CheckFinished;
import heartbeat4j.protocol.replication.Replication;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Steps the rules of one database and carries out their actions, on the event loop's thread. */
final class DatabaseRunner {
  /**
   * A request without a reply so far.
   *
   * @param onExpiry called instead of {@code onReply} at the deadline
   */
  record Pending(
      ReplicationRequest request,
      Consumer<ReplicationManager.Reply> onReply,
      Moment deadline,
      Runnable onExpiry) {}

  private final ReplicationHost host;
  private final NodeName self;
  private final Resource resource;
  private final CopyStore store;
  private final DriverCalls driver;

  // Bounded by the core's jobs and the control socket's clients.
  private final Map<Long, Pending> requests = new LinkedHashMap<>();

  private Configuration configuration;
  private ReplicatedDatabase database;
  private ReplicationSettings settings;

  /** Absent until the stored copy has been loaded. */
  private Optional<Replication> rules = Optional.empty();

  private Optional<CheckFinished> eligibility = Optional.empty();

  /** What the rules have been told. */
  private List<NodeName> deadMembers = List.of();

  private Optional<NodeName> commonReplica = Optional.empty();
  private ReplicationEvent.AvoidedMembersChanged avoidedMembers =
      ReplicationEvent.AvoidedMembersChanged.NONE;

  /** The load, stores and operations that have not ended; inspections change nothing. */
  private int changesInProgress;

  private long lastRequest;
  private Moment timerAt = Moment.NEVER;
  private boolean closed;

  DatabaseRunner(ReplicationHost host, ReplicatedDatabase database, Configuration configuration) {
    this.configuration = configuration;
    this.settings = database.settings(configuration, /* suspended= */ true);
    this.host = host;
    this.self = settings.self();
    this.resource = Resource.parse(settings.database());
    this.database = database;
    this.store = new CopyStore(host, settings.database());
    this.driver = new DriverCalls(host, self, database.resource());
  }

  void start(CompletableFuture<Void> retirement, boolean listed) {
    prestartThreadsOnDataNode();
    changesInProgress++;
    store.load(retirement, loaded -> onLoaded(loaded, listed));
  }

  private void prestartThreadsOnDataNode() {
    if (settings.keepsData()) {
      driver.prestartThreads();
    }
  }

  private void onLoaded(CopyStore.Loaded loaded, boolean listed) {
    changesInProgress--;
    Map<Long, Pending> waiting = new LinkedHashMap<>(requests);
    rules =
        Optional.of(
            new Replication(
                host.now(),
                settings,
                loaded.copy(),
                loaded.proposer(),
                () -> Instant.now().getEpochSecond()));
    step(new ReplicationEvent.TimePassed());
    // Without a line in haresources, the runner exists to stop the primary of the last daemon.
    if (listed && loaded.retired()) {
      step(new ReplicationEvent.RecordRetired());
    }
    waiting.forEach((id, it) -> step(new ReplicationEvent.Requested(id, it.request())));
  }

  Resource resource() {
    return resource;
  }

  ReplicatedDatabase database() {
    return database;
  }

  ReplicationSettings settings() {
    return settings;
  }

  void configure(ReplicatedDatabase changed, Configuration loaded, boolean suspended) {
    ReplicationSettings before = settings;
    database = changed;
    configuration = loaded;
    settings = changed.settings(loaded, suspended);
    if (!settings.equals(before)) {
      prestartThreadsOnDataNode();
      step(new ReplicationEvent.SettingsChanged(settings));
    }
  }

  void setSuspended(boolean suspended) {
    if (suspended != settings.suspended()) {
      configure(database, configuration, suspended);
    }
  }

  void setDeadMembers(List<NodeName> members) {
    if (isLoaded() && !members.equals(deadMembers)) {
      deadMembers = members;
      step(new ReplicationEvent.DeadMembersChanged(members));
    }
  }

  void setAvoidedMembers(ReplicationEvent.AvoidedMembersChanged members) {
    if (isLoaded() && !members.equals(avoidedMembers)) {
      avoidedMembers = members;
      step(members);
    }
  }

  void setCommonReplica(Optional<NodeName> node) {
    if (isLoaded() && !node.equals(commonReplica)) {
      commonReplica = node;
      step(new ReplicationEvent.CommonReplicaChanged(node));
    }
  }

  void onMessage(NodeName sender, ReplicationMessage message) {
    step(new ReplicationEvent.MessageArrived(sender, message));
  }

  /** Returns the identifier for {@link #cancel}. */
  long submit(Pending request) {
    long id = ++lastRequest;
    requests.put(id, request);
    step(new ReplicationEvent.Requested(id, request.request()));
    return id;
  }

  /** Returns whether the request was still waiting; it gets no reply any more. */
  boolean cancel(long id) {
    boolean waiting = requests.remove(id) != null;
    if (waiting) {
      step(new ReplicationEvent.Cancelled(id));
    }
    return waiting;
  }

  boolean isLoaded() {
    return rules.isPresent();
  }

  private void step(ReplicationEvent event) {
    if (!closed) {
      rules.ifPresent(it -> it.step(host.now(), event).forEach(this::perform));
      setTimer();
    }
  }

  private void perform(ReplicationAction action) {
    switch (action) {
      case ReplicationAction.Broadcast broadcast ->
          host.broadcast(ReplicationCodec.encode(settings.database(), broadcast.message()));
      case ReplicationAction.Store write -> {
        changesInProgress++;
        store.store(write.copy(), this::onChangeFinished);
      }
      case ReplicationAction.Inspect _ -> driver.inspect(database, view(), this::step);
      case ReplicationAction.Run run -> {
        changesInProgress++;
        driver.run(run, database, this::onChangeFinished);
      }
      case ReplicationAction.KeepLog(boolean more) -> driver.keepLog(more);
      case ReplicationAction.Recheck(long id) ->
          driver.recheck(() -> step(new ReplicationEvent.Rechecked(id)));
      case ReplicationAction.Reply reply -> deliver(reply);
      case ReplicationAction.ReportEligibility(boolean good, String reason, boolean expected) -> {
        var result = new CheckFinished(database.resource().checkName(), good, reason, expected);
        eligibility = Optional.of(result);
        reportEligibility();
      }
      case ReplicationAction.Log log -> host.log(log.notice());
    }
  }

  private void onChangeFinished(ReplicationEvent result) {
    changesInProgress--;
    step(result);
  }

  /** The callback runs after this step, because it may submit the next request. */
  private void deliver(ReplicationAction.Reply reply) {
    Pending request = requests.remove(reply.id());
    if (request != null) {
      ReplicationManager.Reply result = new ReplicationManager.Reply(reply.result(), reply.text());
      host.post(() -> request.onReply().accept(result));
    }
  }

  /** Passes the last result, if there is one, to the core. Only data nodes have the check. */
  void reportEligibility() {
    eligibility.filter(_ -> settings.keepsData()).ifPresent(host::reportCheck);
  }

  /** A timer cannot be cancelled, so one is only ever replaced by an earlier one. */
  private void setTimer() {
    Moment due = rules.map(Replication::wakeAt).orElse(Moment.NEVER);
    for (Pending request : requests.values()) {
      due = Moment.earlier(due, request.deadline());
    }
    if (!due.hasReached(timerAt)) {
      Moment at = due;
      Moment now = host.now();
      timerAt = at;
      host.schedule(now.hasReached(at) ? Duration.ZERO : at.since(now), () -> onTimer(at));
    }
  }

  private void onTimer(Moment at) {
    if (!at.equals(timerAt)) {
      return;
    }
    timerAt = Moment.NEVER;
    Moment now = host.now();
    for (Map.Entry<Long, Pending> request : new LinkedHashMap<>(requests).entrySet()) {
      if (now.hasReached(request.getValue().deadline()) && cancel(request.getKey())) {
        request.getValue().onExpiry().run();
      }
    }
    step(new ReplicationEvent.TimePassed());
  }

  ReplicationView view() {
    return rules
        .map(it -> it.view(host.now()))
        .orElseGet(() ->
            new ReplicationView(
                settings,
                Optional.empty(),
                /* confirmed= */ false,
                new TreeMap<>(),
                new TreeSet<>(),
                /* currentReplica= */ false));
  }

  /** Whether another runner could take over the file and the server now. */
  boolean isIdle() {
    return requests.isEmpty() && changesInProgress == 0;
  }

  boolean needsReload() {
    return store.isReadableAgain();
  }

  /** As {@link #end}, and retires the copy in the background. */
  CompletableFuture<Void> retire() {
    CompletableFuture<Void> retirement = store.retire();
    end();
    return retirement;
  }

  /** Ends the rules without blocking. */
  void end() {
    closed = true;
    store.close();
    driver.closeInBackground();
  }

  /** Ends the driver's processes before the daemon exits. */
  void close() {
    closed = true;
    store.close();
    driver.close();
  }
}
