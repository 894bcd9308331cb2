package heartbeat4j.daemon;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.ProblemDigest;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Heartbeat3Notes;
import heartbeat4j.config.model.StartupSettings;
import heartbeat4j.daemon.config.ConfigMapper;
import heartbeat4j.daemon.config.ConfigProblemLog;
import heartbeat4j.daemon.config.LoadedChangeReader;
import heartbeat4j.daemon.config.LoadedFiles;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.engine.EngineConfig;
import heartbeat4j.daemon.link.PingLinks;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.link.LinkSet;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.protocol.node.InterruptingReload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reloads the configuration while the daemon runs. An invalid configuration changes nothing. A
 * valid one takes effect immediately, except for settings that need a restart, which are logged.
 * One that interrupts a running resource first waits for starts to be possible, or is refused.
 */
final class ConfigReloader {
  private static final String NO_THREADS =
      "the host is short of tasks or memory; reload again later";

  private static final Duration OBSTACLE_POLL_INTERVAL = Duration.ofMillis(100);

  /** A link has a monitor, a sender and a receiver. */
  private static final int THREADS_PER_LINK = 3;

  /** Closing a link first sends its queued packets; the event loop must not wait for that. */
  private final WorkerPool linkChanges = Threads.serial("link changes");

  private final DaemonContext context;
  private final DaemonComponents components;
  private final NodeUuid uuid;

  ConfigReloader(DaemonContext context, DaemonComponents components, NodeUuid uuid) {
    this.context = context;
    this.components = components;
    this.uuid = uuid;
  }

  /**
   * Returns immediately, because reading the files may block on DNS.
   *
   * @param mayBegin called when the files have been read; false cancels the reload
   */
  void reload(BooleanSupplier mayBegin, Consumer<ControlAnswer> reply) {
    if (Threads.tryStart("reload", () -> readAndApply(mayBegin, reply)).isEmpty()) {
      reply.accept(refuse(NO_THREADS));
    }
  }

  /** Runs on a thread of its own, which also keeps the copy of the files off the event loop. */
  private void readAndApply(BooleanSupplier mayBegin, Consumer<ControlAnswer> reply) {
    Moment requestedAt = context.now();
    ConfigOnDisk disk = readAfterObstacles(requestedAt);
    if (!disk.usableConfiguration().map(this::hasThreadsForLinks).orElse(true)) {
      context.eventLoop().post(_ -> reply.accept(refuse(NO_THREADS)));
      return;
    }
    RuntimePaths paths = context.options().paths();
    Optional<LoadedChange> change =
        disk.usableConfiguration()
            .map(it -> LoadedChangeReader.read(paths.configuration(), paths.state(), it.policy()));
    CompletableFuture<ControlAnswer> answer = new CompletableFuture<>();
    context
        .eventLoop()
        .post(engine -> {
          change.ifPresent(engine::protectPasswordsOf);
          answer.complete(
              mayBegin.getAsBoolean()
                  ? applyOrRefuse(engine, disk, requestedAt)
                  : new ControlAnswer.Refused("cancelled"));
          if (answer.join() instanceof ControlAnswer.Ok) {
            engine.setLoadedChange(context.now(), change.orElseThrow());
          }
          reply.accept(answer.join());
        });
    if (answer.join() instanceof ControlAnswer.Ok) {
      new LoadedFiles(paths.configuration(), paths.state()).saveAfterReload();
    }
  }

  /** The files are read again after a wait, because the operator may have reverted them. */
  private ConfigOnDisk readAfterObstacles(Moment requestedAt) {
    ConfigOnDisk disk = ConfigOnDisk.read(context);
    Optional<Policy> changed = disk.usableConfiguration().map(it -> engineConfigOf(it).policy());
    if (changed.isEmpty() || !hasObstacle(changed.get(), requestedAt)) {
      return disk;
    }
    Moment deadline = requestedAt.plus(InterruptingReload.WAIT);
    do {
      LockSupport.parkNanos(OBSTACLE_POLL_INTERVAL.toNanos());
    } while (!context.now().hasReached(deadline) && hasObstacle(changed.get(), requestedAt));
    return ConfigOnDisk.read(context);
  }

  private boolean hasObstacle(Policy changed, Moment requestedAt) {
    CompletableFuture<Boolean> found = new CompletableFuture<>();
    context
        .eventLoop()
        .post(it -> found.complete(it.findReloadObstacle(changed, requestedAt).isPresent()));
    return found.join();
  }

  private EngineConfig engineConfigOf(Configuration changed) {
    return ConfigMapper.engineConfig(changed, uuid, context.options().manageResources());
  }

  /** Without threads for the links that replace the current ones, heartbeats would stop. */
  private boolean hasThreadsForLinks(Configuration changed) {
    return changed.media().equals(context.configuration().media())
        || (linkChanges.prestarted().getPoolSize() > 0
            && Threads.areAvailable(THREADS_PER_LINK * changed.media().size()));
  }

  private ControlAnswer applyOrRefuse(Engine engine, ConfigOnDisk disk, Moment requestedAt) {
    List<Problem> problems = disk.files().problems();
    ConfigProblemLog.log(
        problems,
        engine.peers().stream().anyMatch(it -> Heartbeat3Notes.areRelevantTo(it.version())));
    ControlAnswer answer =
        disk.usableConfiguration()
            .map(changed -> applyConfiguration(engine, changed, requestedAt))
            .orElseGet(() -> refuse(disk.error().orElseThrow().toString()));
    components.configFileMonitor().recordReload(disk, answer);
    // Otherwise the peers would still warn after the command has completed a change.
    components.hostProblemRelay().relayWorstProblem(engine);
    return answer instanceof ControlAnswer.Ok ? successReply(problems) : answer;
  }

  /** The success reply, with the warnings that {@code ha check} would print. */
  private static ControlAnswer successReply(List<Problem> problems) {
    return new ControlAnswer.Ok(
        Stream.concat(
                Stream.of("configuration reloaded"),
                ProblemDigest.of(problems).stream()
                    .filter(it -> it.severity() == Severity.WARNING)
                    .map(Problem::toString))
            .toList());
  }

  private ControlAnswer refuse(String reason) {
    return refuse(reason, /* temporary= */ false);
  }

  private ControlAnswer refuse(String reason, boolean temporary) {
    Log.write(
        new Notice(
            Notice.Level.ERROR,
            "Configuration not reloaded; the previous one remains in effect",
            reason));
    return new ControlAnswer.Refused(reason, temporary);
  }

  /** The nodes would reject each other's heartbeats, and each would take over all groups. */
  private static Optional<String> findKeyObstacle(Engine engine, AuthKeys old, AuthKeys changed) {
    if (old.isCompatibleWith(changed)) {
      return Optional.empty();
    }
    return engine.peers().stream()
        .filter(it -> it.isAlive() && it.hasBeenSeen() && !it.isShuttingDown())
        .findFirst()
        .map(it ->
            ("with the new authkeys, this node and %s would reject each other's heartbeats; restore"
                    + " the file, and replace the key with ha key rotate")
                .formatted(it.name()));
  }

  private ControlAnswer applyConfiguration(
      Engine engine, Configuration changed, Moment requestedAt) {
    Configuration old = context.configuration();
    StartupSettings startup = StartupSettings.of(old);
    EngineConfig engineConfig = engineConfigOf(changed);
    CommandResult prepared =
        CommandResult.runUnless(
            startup
                .reloadRefusal(changed, components.auxiliaryServices().watchdog().isOpen())
                .or(() -> findKeyObstacle(engine, old.keys(), changed.keys()))
                .or(() -> engine.findReloadObstacle(engineConfig.policy(), requestedAt)),
            () -> engine.prepareNodeListChange(context.now(), engineConfig.policy()));
    if (prepared instanceof CommandResult.Refused(String reason, boolean temporary)) {
      return refuse(reason, temporary);
    }
    LinkSet links = components.links();
    PingLinks pings = components.pingLinks();
    if (!changed.media().equals(old.media())) {
      LinkSet before = links;
      LinkSet after = components.createLinks(changed);
      links = after;
      PingLinks pingsBefore = pings;
      PingLinks pingsAfter = components.createPingLinks(changed);
      pings = pingsAfter;
      linkChanges.execute(() -> {
        pingsAfter.start();
        before.close();
        after.start();
        pingsBefore.close();
      });
    }
    startup
        .restartRequiredWarnings(changed)
        .forEach(warning -> context.log(Notice.Level.WARN, warning));
    components.applyConfiguration(changed, links, pings);
    components.auxiliaryServices().applyConfiguration(old);
    components.vipManager().onConfigurationChanged();
    components.clientRecovery().onConfigurationChanged();
    components.health().onConfigurationChanged();
    components.drbd().onConfigurationChanged();
    components.director().applyConfiguration();
    components.replication().applyConfiguration(changed);
    components.metrics().applyConfiguration();
    engine.reload(context.now(), engineConfig);
    engine.onChecksReplaced(
        context.now(),
        new Event.ChecksReplaced(
            changed.health().checksReplacedSince(old.health()),
            changed.health().monitorsReplacedSince(old.health())));
    return ControlAnswer.Ok.of("configuration reloaded");
  }
}
