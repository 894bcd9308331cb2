package heartbeat4j.sim.database;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.replication.ReplicationManager;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Connects the replication rules to the engine of one simulated daemon, as {@link
 * ReplicationManager} does with threads in a real one.
 */
public final class DatabaseDaemon implements DaemonHost {
  private static final ScriptResult TIMED_OUT = new ScriptResult(1, true, "", "");

  private record Job(long request, Consumer<ScriptResult> whenDone) {}

  private final ReplicatedGroup group;
  private final Machine machine;
  private final Engine engine;
  private final BiConsumer<Duration, Runnable> eventLoop;
  private final SimulatedMember member;
  private final Map<JobId, Job> jobs = new TreeMap<>();
  private Optional<ReplicationAction.ReportEligibility> eligibility = Optional.empty();
  private Optional<ClusterFile> file;
  private Generation generation;

  /** The event loop runs a task after a delay, unless the daemon has ended. */
  public DatabaseDaemon(
      ReplicatedGroup group,
      Machine machine,
      Engine engine,
      BiConsumer<Duration, Runnable> eventLoop) {
    this.group = group;
    this.machine = machine;
    this.engine = engine;
    this.eventLoop = eventLoop;
    this.file = machine.loadedFile();
    this.generation = engine.generation();
    this.member =
        group.database().startMember(this, group.settingsOf(machine, file, /* suspended= */ true));
    member.begin();
  }

  /** Follows the engine's state; called after each of its events. */
  public void observe(boolean shuttingDown) {
    boolean suspended =
        shuttingDown || !engine.isEnabledAndManaged(ReplicatedGroup.NAME, ReplicatedGroup.RESOURCE);
    boolean reloaded = !machine.loadedFile().equals(file);
    if (reloaded || suspended != member.settings().suspended()) {
      file = machine.loadedFile();
      member.configure(group.settingsOf(machine, file, suspended));
    }
    member.setDeadMembers(engine.deadPeers());
    member.setAvoidedMembers(
        new ReplicationEvent.AvoidedMembersChanged(
            engine.standbyNodes(),
            engine.unhealthyNodes(ReplicatedGroup.NAME),
            engine.isGivingUp(ReplicatedGroup.NAME, ReplicatedGroup.RESOURCE),
            engine.failsConfiguredRequiredCheck(ReplicatedGroup.NAME)));
    if (reloaded || !engine.generation().equals(generation)) {
      generation = engine.generation();
      eligibility.ifPresent(this::reportEligibility);
    }
  }

  public void onOutOfBandMessage(Message message) {
    if (message.body().equals(ReplicationManager.MESSAGE)) {
      ReplicationCodec.Addressed decoded =
          ReplicationCodec.decode(message.extra())
              .orElseThrow(() -> new Violation("cannot decode " + message));
      member.receive(message.header().source(), decoded.message());
    }
  }

  /** Starts, stops or queries the primary for the core, within the job's time limit. */
  public void run(Action.RunScript job, Consumer<ScriptResult> whenDone) {
    ReplicationRequest request =
        switch (job.verb()) {
          case START -> new ReplicationRequest.Start();
          case STOP -> ReplicationRequest.Stop.forJob(engine.owns(job.group()), job.limit());
          case STATUS -> new ReplicationRequest.Status();
        };
    long id = member.request(request, reply -> finish(job.job(), resultOf(job.verb(), reply)));
    jobs.put(job.job(), new Job(id, whenDone));
    eventLoop.accept(job.limit(), () -> finish(job.job(), TIMED_OUT));
  }

  private static ScriptResult resultOf(Verb verb, ReplicationAction.Reply reply) {
    boolean status = verb == Verb.STATUS;
    return switch (reply.result()) {
      case SUCCEEDED -> new ScriptResult(0, false, status ? "running" : "", "");
      case NOT_RUNNING -> new ScriptResult(3, false, "stopped", reply.text());
      case UNKNOWN -> new ScriptResult(4, false, "unknown", reply.text());
      case FAILED -> new ScriptResult(status ? 9 : 1, false, "", reply.text());
    };
  }

  /** Any other job than the database's is ignored. */
  public void abort(JobId job) {
    if (jobs.containsKey(job)) {
      schedule(0, () -> finish(job, TIMED_OUT));
    }
  }

  private void finish(JobId id, ScriptResult result) {
    Job job = jobs.remove(id);
    if (job != null) {
      member.cancel(job.request());
      job.whenDone().accept(result);
    }
  }

  /** Unlike a script, a request ends with its daemon. */
  public void end() {
    group.database().onDaemonEnded(machine.name());
    List.copyOf(jobs.keySet()).forEach(it -> finish(it, TIMED_OUT));
  }

  @Override
  public Moment now() {
    return machine.moment();
  }

  @Override
  public void schedule(long delayNanos, Runnable task) {
    eventLoop.accept(Duration.ofNanos(delayNanos), task);
  }

  @Override
  public void broadcast(ReplicationMessage message) {
    List<Message.Text> fields = ReplicationCodec.encode(SimulatedDatabase.RESOURCE, message);
    schedule(0, () -> engine.sendOutOfBand(now(), ReplicationManager.MESSAGE, fields));
  }

  @Override
  public void reportEligibility(ReplicationAction.ReportEligibility result) {
    eligibility = Optional.of(result);
    if (member.settings().keepsData()) {
      schedule(
          0,
          () ->
              engine.onCheckFinished(
                  now(),
                  new Event.CheckFinished(
                      ReplicatedGroup.CHECK.name(),
                      result.eligible(),
                      result.reason(),
                      result.expected())));
    }
  }

  @Override
  public boolean isStateDirectoryWritable() {
    return machine.directories().isWritable();
  }
}
