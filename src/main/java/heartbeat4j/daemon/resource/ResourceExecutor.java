package heartbeat4j.daemon.resource;

import heartbeat4j.config.host.SystemdUnits;
import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.OcfAgent;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.config.LocalHostFacts;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.replication.ReplicationManager;
import heartbeat4j.daemon.resource.ResourceAdapters.Command;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.storage.StorageGuard;
import heartbeat4j.daemon.vip.AddressWorker;
import heartbeat4j.daemon.vip.KernelLeases;
import heartbeat4j.daemon.vip.VipManager;
import heartbeat4j.linux.address.AddressActions;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.ScriptLocator;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.process.ScriptRunner;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.resources.address.AddressAction;
import java.net.Inet4Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Starts, stops and queries a resource: by its script or, for a virtual IP with an unmodified
 * bundled script, directly. Called on the event loop's thread.
 */
public final class ResourceExecutor implements AutoCloseable {
  private static final ScriptResult ABORTED = new ScriptResult(1, true, "", "aborted");

  /** One call of a script; {@link AddressAction.Add} explains the flags. */
  private record Call(Action.RunScript job, Command command, boolean leased, boolean force) {}

  private final DaemonContext context;
  private final ScriptRunner runner;
  private final StorageGuard storage;
  private final VipManager vips;
  private final KernelLeases leases;
  private final DirectorManager director;
  private final ReplicationManager replication;
  private final AddressWorker worker;
  private final ScriptCache scripts;
  private final ResourceAdapters adapters;
  private final AgentTimeoutQueries agentQueries;
  private final ApplicationChecks applicationChecks;
  private final MonitorWarnings monitorWarnings;
  private final FailedScripts failures = new FailedScripts(Log::write);

  /** Running built-in operations that were not aborted, and so may fall back to their script. */
  private final Set<JobId> mayFallBack = new TreeSet<>();

  /** The calls that wait for the metadata of their agent, and were not aborted. */
  private final Map<JobId, Action.RunScript> awaitingMetadata = new HashMap<>();

  private boolean loggedFallback;

  public ResourceExecutor(
      DaemonContext context,
      ScriptRunner runner,
      StorageGuard storage,
      VipManager vips,
      KernelLeases leases,
      DirectorManager director,
      ReplicationManager replication,
      MonitorWarnings monitorWarnings) {
    this.context = context;
    this.monitorWarnings = monitorWarnings;
    this.runner = runner;
    this.storage = storage;
    this.vips = vips;
    this.leases = leases;
    this.director = director;
    this.replication = replication;
    this.scripts = new ScriptCache(context.scriptLocator()::locate, context::runOnEventLoop);
    Path configuration = context.options().paths().configuration();
    this.adapters =
        new ResourceAdapters(
            DaemonContext.HOME,
            new SystemdUnits(new LocalHostFacts(configuration, Optional.empty())));
    this.agentQueries =
        new AgentTimeoutQueries(
            agent -> ConfigReader.agentChecks(configuration).queryTimeouts(agent),
            this::recordAgentTimeouts,
            context::runOnEventLoop,
            System::nanoTime,
            AgentTimeoutQueries.WAIT_MAX);
    this.worker = new AddressWorker(Netlink::open, context::makeCurrentThreadRealtime);
    worker.start();
    this.applicationChecks = new ApplicationChecks(createCheckRunner(context), context::log);
  }

  /** A runner of their own, so that the log can omit the arguments of an orphaned check. */
  private static ScriptRunner createCheckRunner(DaemonContext context) {
    RuntimePaths paths = context.options().paths();
    ScriptRunner checks =
        new ScriptRunner(
            paths.state(), paths.controlSocket().toAbsolutePath().resolveSibling("monitors"));
    checks.reapedOrphans().stream()
        .map(ScriptRunner.ReapedOrphan::withMarkedArguments)
        .forEach(context::logOrphanedScript);
    return checks;
  }

  /** Runs an operation that needs no address state; the result goes to the engine. */
  public void run(Action.RunScript requested) {
    Action.RunScript job = CallLimits.allowForDatabaseStall(context.configuration(), requested);
    Optional<DatabaseResource> database = DatabaseResource.of(job.resource());
    if (job.purpose() == Action.RunScript.Purpose.APPLICATION_CHECK) {
      runApplicationCheck(job);
    } else if (database.isPresent()) {
      replication.runResourceOperation(
          job,
          database.get(),
          result ->
              reportResult(
                  job, job.equals(requested) ? result : result.withRaisedLimit(job.limit())));
    } else if (director.handlesResource(job.resource())) {
      director.runResourceOperation(job, result -> reportResult(job, result));
    } else {
      runJobs(List.of(job), false, false);
    }
  }

  private void runApplicationCheck(Action.RunScript job) {
    Configuration configuration = context.configuration();
    Optional<ApplicationCheck> check =
        configuration.health().applicationCheckOf(job.group(), job.resource());
    if (check.isEmpty()) {
      reportResult(job, ApplicationChecks.notRun("a reload has removed the check"));
      return;
    }
    applicationChecks.run(
        job.job(),
        check.get(),
        context.scriptEnvironment().forOperatorCommands(configuration.env()),
        job.limit(),
        result -> {
          context.runOnEventLoop(() -> monitorWarnings.record(job, check.get(), result));
          reportResult(job, result);
        });
  }

  public void queryAddresses(AddressAction.Query command) {
    runJobs(command.jobs(), false, false);
  }

  public void addAddresses(AddressAction.Add command) {
    runJobs(command.jobs(), command.leased(), command.force());
    command.jobs().forEach(job -> leases.expectOwnAddition(addressResourceOf(job)));
  }

  public void removeAddresses(AddressAction.Remove command) {
    vips.stopAnnouncing(
        command.jobs().stream().map(Action.RunScript::resource).toList(),
        () -> runJobs(command.jobs(), false, false));
  }

  /** Kills a running script. Built-in calls are short and finish. */
  public void abort(JobId job) {
    if (awaitingMetadata.containsKey(job)) {
      reportResult(awaitingMetadata.remove(job), ABORTED);
    } else if (!mayFallBack.remove(job)) {
      storage.cancel(job);
      runner.abort(job);
      applicationChecks.abort(job);
      replication.abort(job);
    }
  }

  /** The output of the scripts that have failed; may be called on any thread. */
  public List<String> failedScriptOutput() {
    return failures.describeFailures(context.now());
  }

  public boolean supportsLease(Resource address) {
    return scripts.lookUp(address.script()).supportsLease();
  }

  private void runJobs(List<Action.RunScript> jobs, boolean leased, boolean force) {
    List<Call> builtIn = new ArrayList<>();
    for (Action.RunScript job : jobs) {
      String name = job.resource().script();
      switch (scripts.lookUp(name).located()) {
        case ScriptLocator.Located.Missing(String reason) -> runAdapterOrFail(job, reason);
        case ScriptLocator.Located.Found(Path script) -> {
          Call call = new Call(job, new Command(script, job.resource().arguments()), leased, force);
          if (usesBuiltInImplementation(job.resource())) {
            builtIn.add(call);
          } else if (name.equals("OCF")) {
            runAgentOrUnit(call);
          } else {
            logCall(call);
            runScript(call);
          }
        }
      }
    }
    if (!builtIn.isEmpty()) {
      runBuiltIn(builtIn);
      builtIn.forEach(this::logCall);
    }
  }

  private void runAdapterOrFail(Action.RunScript job, String missing) {
    Optional<Command> adapter = adapters.agentOrUnitCommand(job.resource(), job.verb());
    if (adapter.isPresent()) {
      runAgentOrUnit(new Call(job, adapter.get(), false, false));
      return;
    }
    String name = job.resource().script();
    String reason =
        AgentAdapter.named(name)
            .map(it -> "wrong number of arguments; write " + it.usage())
            .orElse(missing);
    String line = "Cannot locate resource script " + name;
    // On a standby, the script may be on a disk that is not mounted.
    if (job.purpose() != Action.RunScript.Purpose.STRAY_CHECK) {
      Log.write(new Notice(Notice.Level.ERROR, line, reason));
    }
    reportResult(job, new ScriptResult(ScriptResult.NOT_FOUND, false, "", reason));
  }

  private void runAgentOrUnit(Call call) {
    Action.RunScript job = call.job();
    Optional<OcfAgent> agent = OcfAgent.of(job.resource());
    logCall(call);
    if (agent.isEmpty() || CallLimits.isConfigured(context.configuration(), job)) {
      runScript(call);
      return;
    }
    awaitingMetadata.put(job.job(), job);
    agentQueries.whenQueried(
        agent.get(),
        job.verb(),
        () -> {
          if (awaitingMetadata.remove(job.job()) != null) {
            Duration advertised = context.agentTimeouts().advertised(agent.get(), job.verb());
            runScript(call, CallLimits.ofAgent(context.configuration(), job, advertised));
          }
        });
  }

  /** A query that fails, as during an update of the agent, leaves the earlier timeouts in force. */
  private void recordAgentTimeouts(OcfAgent agent, Map<String, Duration> timeouts) {
    AgentTimeouts known = context.agentTimeouts();
    if (timeouts.isEmpty() && known.byAgent().containsKey(agent)) {
      return;
    }
    context.setAgentTimeouts(known.with(agent, timeouts));
    if (timeouts.isEmpty()) {
      context.log(
          Notice.Level.INFO,
          "The action meta-data of the OCF agent %s gives no timeouts; assuming %s"
              .formatted(agent.type(), Formats.seconds(AgentTimeouts.ASSUMED)));
    }
  }

  /** If the daemon may not send announcements, the script has to. */
  private boolean usesBuiltInImplementation(Resource resource) {
    return vips.canAnnounce()
        && vips.resolve(resource)
            .filter(it -> scripts.lookUp(resource.script()).isUnmodified(!isIpv4(it)))
            .isPresent();
  }

  private void logCall(Call call) {
    if (call.job().verb() != Verb.STATUS) {
      String arguments = String.join(" ", call.command().argumentsWithVerb(call.job().verb()));
      context.log(Notice.Level.INFO, "Running " + call.command().script() + " " + arguments);
    }
  }

  private void runScript(Call call) {
    runScript(call, CallLimits.of(context.configuration(), call.job()));
  }

  private void runScript(Call call, CallLimits limits) {
    Action.RunScript job = limits.applyTo(call.job());
    Optional<AddressResource> address = vips.resolve(job.resource());
    Map<String, String> environment =
        vips.scriptEnvironment(
            address.filter(_ -> supportsLease(job.resource())), scriptEnvironment(job, limits));
    Command command = adapters.wrapInitScript(call.command());
    StorageGuard.Script script =
        whenDone ->
            runner.run(
                job.job(),
                command.script(),
                command.argumentsWithVerb(job.verb()),
                () -> call.leased() ? leases.withLeaseVariables(environment) : environment,
                job.limit(),
                result -> {
                  failures.recordResult(context.now(), job, result);
                  adapters.recordResult(job.resource(), call.command(), job.verb(), result);
                  whenDone.accept(
                      job.equals(call.job()) ? result : result.withRaisedLimit(job.limit()));
                });
    if (StorageGuard.guards(job.resource())) {
      Policy policy = context.configuration().policy();
      storage.run(job, policy, environment, script, result -> reportResult(job, result));
      return;
    }
    script.launch(result -> {
      if (address.isPresent() && job.verb() == Verb.START && result.succeeded()) {
        vips.onAddedByScript(
            address.get(),
            call.force(),
            reason ->
                reportResult(job, reason.map(ResourceExecutor::failureResult).orElse(result)));
      } else {
        reportResult(job, result);
      }
    });
  }

  private Map<String, String> scriptEnvironment(Action.RunScript job, CallLimits limits) {
    Map<String, String> environment =
        new HashMap<>(
            limits
                .announced()
                .map(context.scriptEnvironment()::forResourceWithTimeout)
                .orElseGet(context.scriptEnvironment()::forResources));
    if (job.purpose().expectsRunning()) {
      // Without it, an OCF agent takes the call for the first probe.
      environment.put(
          "OCF_RESKEY_CRM_meta_interval", Long.toString(monitorInterval(job).toMillis()));
    }
    return environment;
  }

  /** If the resource has no monitor, any positive value serves. */
  private Duration monitorInterval(Action.RunScript job) {
    return context.configuration().health().monitors().stream()
        .filter(it -> it.group().equals(job.group()))
        .filter(it -> it.resource().map(job.resource()::equals).orElse(true))
        .map(Monitor::interval)
        .min(Duration::compareTo)
        .orElse(job.limit());
  }

  private void runBuiltIn(List<Call> calls) {
    List<AddressActions.Task> tasks = new ArrayList<>();
    for (Call call : calls) {
      mayFallBack.add(call.job().job());
      tasks.add(
          new AddressActions.Task(
              call.job().verb(),
              addressResourceOf(call.job()),
              call.leased() ? leases::currentLease : Optional::empty));
    }
    worker.submit(new AddressWorker.Request(tasks, answers -> onWorkerAnswers(calls, answers)));
  }

  /** On the worker's thread, so that the announcements do not wait for the event loop. */
  private void onWorkerAnswers(List<Call> calls, List<AddressActions.Answer> answers) {
    List<AddressResource> added = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      Action.RunScript job = calls.get(i).job();
      if (job.verb() == Verb.START
          && answers.get(i) instanceof AddressActions.Answer.Done(ScriptResult result)
          && result.succeeded()) {
        added.add(addressResourceOf(job));
      }
    }
    vips.startAnnouncing(added);
    context
        .eventLoop()
        .post(engine ->
            engine.onScriptsFinished(context.now(), finishOrFallBackToScripts(calls, answers)));
  }

  /** Returns the calls that have ended, and hands the others to their scripts. */
  private List<Event.ScriptFinished> finishOrFallBackToScripts(
      List<Call> calls, List<AddressActions.Answer> answers) {
    List<Event.ScriptFinished> ended = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      JobId job = calls.get(i).job().job();
      boolean aborted = !mayFallBack.remove(job);
      switch (answers.get(i)) {
        case AddressActions.Answer.Done(ScriptResult result) ->
            ended.add(new Event.ScriptFinished(job, result));
        case AddressActions.Answer.ForScript _ when aborted ->
            ended.add(new Event.ScriptFinished(job, ABORTED));
        case AddressActions.Answer.ForScript(String refusal) -> {
          logFallbackOnce(refusal);
          runScript(calls.get(i));
        }
      }
    }
    return ended;
  }

  private void logFallbackOnce(String refusal) {
    if (!refusal.isEmpty() && !loggedFallback) {
      loggedFallback = true;
      String prefix = "falling back to the address scripts, because netlink failed: ";
      context.log(Notice.Level.WARN, prefix + refusal);
    }
  }

  /** On any thread. */
  private void reportResult(Action.RunScript job, ScriptResult result) {
    context
        .eventLoop()
        .postWithoutBlocking(engine -> engine.onScriptFinished(context.now(), job.job(), result));
  }

  private AddressResource addressResourceOf(Action.RunScript job) {
    return vips.resolve(job.resource()).orElseThrow();
  }

  private static ScriptResult failureResult(String reason) {
    return new ScriptResult(1, false, "", reason);
  }

  private static boolean isIpv4(AddressResource address) {
    return address.address() instanceof Inet4Address;
  }

  @Override
  public void close() {
    storage.close();
    worker.close();
    applicationChecks.close();
  }
}
