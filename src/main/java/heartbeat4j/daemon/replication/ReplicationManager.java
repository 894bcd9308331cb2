package heartbeat4j.daemon.replication;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.ReplicatedDatabase;
import heartbeat4j.linux.state.ReplicationFile;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.replication.CommonReplica;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps one {@link DatabaseRunner} for each database of haresources, and for any other that the
 * core has yet to stop, and retires the record of a removed one. Used on the event loop's thread.
 * Without a database it does nothing.
 */
public final class ReplicationManager implements AutoCloseable {
  public static final Body.Custom MESSAGE = new Body.Custom(ReplicationCodec.TYPE);

  /** The exit codes of a status call, as in LSB. */
  private static final int STATUS_UNKNOWN = 4;

  /** A code that the core does not take for "stopped". */
  private static final int STATUS_FAILED = 9;

  /** How a request has ended; the text is a clause for the operator, and may be empty. */
  public record Reply(ReplicationRequest.Result result, String text) {}

  private final ReplicationHost host;
  private final Map<String, DatabaseRunner> runners = new LinkedHashMap<>();

  /** The last retirement of each database that this daemon has had. */
  private final Map<String, CompletableFuture<Void>> retirements = new TreeMap<>();

  /** How to abort each of the core's jobs that has not ended. */
  private final Map<JobId, Runnable> aborts = new TreeMap<>();

  private Configuration configuration;
  private Generation generation = Generation.UNKNOWN;
  private Predicate<GroupName> isOwned = _ -> false;
  private boolean shuttingDown;

  public ReplicationManager(ReplicationHost host, Configuration configuration) {
    this.host = host;
    this.configuration = configuration;
  }

  /** Retires the records of the databases that were removed while no daemon ran; it blocks. */
  public void retireUnlistedRecords() {
    List<String> listed =
        configuration.databases().stream().map(it -> it.resource().name()).toList();
    try {
      ReplicationFile.findOthers(host.stateDirectory(), listed)
          .forEach(it -> CopyStore.retire(host, it));
    } catch (IOException | UncheckedIOException _) {
      // The daemon's other state files report an unusable directory.
    }
  }

  /** At the start and at each reload, before the core gets the configuration. */
  public void applyConfiguration(Configuration changed) {
    configuration = changed;
    for (ReplicatedDatabase database : changed.databases()) {
      DatabaseRunner runner = runners.get(database.resource().name());
      if (runner == null) {
        startRunner(database);
      } else {
        runner.configure(database, changed, runner.settings().suspended());
        runner.reportEligibility();
      }
    }
  }

  /** It stays suspended until {@link #observe} finds no reason for that. */
  private void startRunner(ReplicatedDatabase database) {
    DatabaseRunner runner = new DatabaseRunner(host, database, configuration);
    runners.put(database.resource().name(), runner);
    runner.start(
        retirements.getOrDefault(
            database.resource().name(), CompletableFuture.completedFuture(null)),
        isListed(runner));
  }

  /** Follows the core's state; called in each iteration of the event loop. */
  public void observe(CoreState core) {
    if (runners.isEmpty()) {
      return;
    }
    boolean rejoined = !generation.equals(core.generation());
    generation = core.generation();
    isOwned = core::owns;
    for (DatabaseRunner runner : List.copyOf(runners.values())) {
      boolean listed = isListed(runner);
      GroupName group = runner.database().group();
      runner.setSuspended(
          shuttingDown || !listed || !core.isEnabledAndManaged(group, runner.resource()));
      runner.setDeadMembers(core.deadPeers());
      runner.setAvoidedMembers(
          new ReplicationEvent.AvoidedMembersChanged(
              core.standbyNodes(),
              core.unhealthyNodes(group),
              core.isGivingUp(group, runner.resource()),
              core.isBarred(group)));
      runner.setCommonReplica(findCommonReplica(group, core));
      if (rejoined) {
        runner.reportEligibility();
      }
      if (runner.isIdle() && !listed && !core.mayBeActive(runner.resource())) {
        String name = runner.settings().database();
        retirements.put(name, runners.remove(name).retire());
      } else if (runner.isIdle() && listed && runner.needsReload()) {
        runner.end();
        startRunner(runner.database());
      }
    }
  }

  private Optional<NodeName> findCommonReplica(GroupName group, CoreState core) {
    List<DatabaseRunner> databases =
        runners.values().stream()
            .filter(it -> it.database().group().equals(group) && isListed(it))
            .toList();
    return databases.size() < 2
        ? Optional.empty()
        : CommonReplica.choose(
            databases.stream().map(DatabaseRunner::view).toList(), core.standbyNodes());
  }

  private boolean isListed(DatabaseRunner runner) {
    return configuration.databases().contains(runner.database());
  }

  /** Handles a peer's out-of-band message; one of another type or database is ignored. */
  public void onOutOfBandMessage(Message message) {
    if (!runners.isEmpty() && message.body().equals(MESSAGE)) {
      NodeName sender = message.header().source();
      ReplicationCodec.decode(message.extra())
          .filter(it -> runners.containsKey(it.database()))
          .ifPresent(it -> runners.get(it.database()).onMessage(sender, it.message()));
    }
  }

  /** What this member knows about each database, in the order of haresources. */
  public List<ReplicationView> views() {
    return configuration.databases().stream()
        .map(it -> runners.get(it.resource().name()))
        .filter(runner -> runner != null)
        .map(DatabaseRunner::view)
        .toList();
  }

  /**
   * Submits an operator's request, without a time limit.
   *
   * @param database as in the settings of its view
   * @param whenDone called once, later, on the event loop's thread
   * @return cancels the request, on the event loop's thread; a reply may already be on its way
   */
  public Runnable submit(String database, ReplicationRequest request, Consumer<Reply> whenDone) {
    DatabaseRunner runner = runners.get(database);
    if (runner == null || !isListed(runner)) {
      Reply refusal =
          new Reply(ReplicationRequest.Result.FAILED, database + " is not in haresources");
      host.post(() -> whenDone.accept(refusal));
      return () -> {};
    }
    long id = runner.submit(new DatabaseRunner.Pending(request, whenDone, Moment.NEVER, () -> {}));
    return () -> runner.cancel(id);
  }

  /** Starts, stops or queries the primary for the core, within the job's time limit. */
  public void runResourceOperation(
      Action.RunScript job, DatabaseResource database, Consumer<ScriptResult> whenDone) {
    if (!runners.containsKey(database.name())) {
      startRunner(unlistedDatabase(job, database));
    }
    DatabaseRunner runner = runners.get(database.name());
    Consumer<ScriptResult> finish =
        result -> {
          aborts.remove(job.job());
          whenDone.accept(result);
        };
    long id =
        runner.submit(
            new DatabaseRunner.Pending(
                requestOf(job),
                reply -> finish.accept(resultOf(job.verb(), reply)),
                host.now().plus(job.limit()),
                () -> finish.accept(timeoutResult(runner))));
    aborts.put(
        job.job(),
        () -> {
          if (runner.cancel(id)) {
            finish.accept(new ScriptResult(1, true, "", "aborted"));
          }
        });
  }

  /** Only a former daemon's marker names it. These options never give up a replica or any data. */
  private ReplicatedDatabase unlistedDatabase(Action.RunScript job, DatabaseResource database) {
    return new ReplicatedDatabase(
        database,
        job.group(),
        configuration.nodes(),
        /* readOnlyNodes= */ List.of(),
        /* alone= */ false,
        configuration.timing().deadtime(),
        /* rewind= */ false,
        /* networkInterface= */ "",
        /* prefersIpv6= */ false);
  }

  private ReplicationRequest requestOf(Action.RunScript job) {
    return switch (job.verb()) {
      case START -> new ReplicationRequest.Start();
      case STOP -> ReplicationRequest.Stop.forJob(isOwned.test(job.group()), job.limit());
      case STATUS -> new ReplicationRequest.Status();
    };
  }

  private static ScriptResult resultOf(Verb verb, Reply reply) {
    boolean status = verb == Verb.STATUS;
    return switch (reply.result()) {
      case SUCCEEDED -> new ScriptResult(0, false, status ? "running" : "", "");
      case NOT_RUNNING ->
          new ScriptResult(ScriptResult.NOT_RUNNING, false, "stopped", reply.text());
      case UNKNOWN -> new ScriptResult(STATUS_UNKNOWN, false, "unknown", reply.text());
      case FAILED -> new ScriptResult(status ? STATUS_FAILED : 1, false, "", reply.text());
    };
  }

  private static ScriptResult timeoutResult(DatabaseRunner runner) {
    if (!runner.isLoaded()) {
      return ScriptResult.notRun("the replication record has not been read from the disk");
    }
    ReplicationView view = runner.view();
    String detail =
        Optional.ofNullable(view.reports().get(view.settings().self()))
            .map(it -> it.detail())
            .orElse("");
    return new ScriptResult(1, true, "", detail);
  }

  /** Ends a job of {@link #runResourceOperation}; any other job is ignored. */
  public void abort(JobId job) {
    Optional.ofNullable(aborts.get(job)).ifPresent(Runnable::run);
  }

  /** From now on, no server is started or rewound without a request. */
  public void beginShutdown() {
    shuttingDown = true;
    runners.values().forEach(runner -> runner.setSuspended(true));
  }

  /** The servers keep running. */
  @Override
  public void close() {
    runners.values().forEach(DatabaseRunner::close);
  }
}
