package heartbeat4j.daemon;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.config.ConfigMapper;
import heartbeat4j.daemon.config.ConfigProblemLog;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.config.LoadedChangeReader;
import heartbeat4j.daemon.config.LoadedFiles;
import heartbeat4j.daemon.control.ControlServer;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.clientapi.Fifo;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.replication.CoreState;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.runtime.DaemonOptions;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.PeerCredentials;
import heartbeat4j.linux.Signals;
import heartbeat4j.linux.link.LinkSet;
import heartbeat4j.linux.log.Journal;
import heartbeat4j.linux.process.DebugLogWriter;
import heartbeat4j.linux.state.PidFile;
import heartbeat4j.linux.state.UuidFile;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.protocol.resources.address.AddressEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The cluster daemon: creates its components, starts them and runs the event loop. */
public final class Daemon {
  /** As documented for Heartbeat: the configuration has errors. */
  public static final int EXIT_CONFIGURATION = 6;

  /** A port, permission or disk that the daemon needs is unavailable. */
  public static final int EXIT_FAILED = 1;

  /** This user may not read the configuration. */
  public static final int EXIT_NOT_PERMITTED = 4;

  /** A daemon that systemd did not start, and so cannot supervise, is already running. */
  public static final int EXIT_UNSUPERVISED = 69;

  /** An internal error; the peer takes over and the service manager restarts the daemon. */
  public static final int EXIT_INTERNAL_ERROR = 70;

  private final DaemonOptions options;
  private final DaemonProcess process;

  private Daemon(DaemonOptions options, DaemonProcess process) {
    this.options = options;
    this.process = process;
  }

  /** Runs until the daemon has stopped; returns the exit code of the process. */
  public static int run(DaemonOptions options) {
    return DaemonProcess.run(options, process -> new Daemon(options, process).startAndRun());
  }

  /** The pid of the running daemon, whether heartbeat4j or Heartbeat 3. */
  public static OptionalLong runningPid(RuntimePaths paths, String mainClass) {
    return PidFile.runningPid(paths.pidFile(), mainClass);
  }

  /** Whether that process is still a daemon; it exits shortly after removing its pid file. */
  public static boolean isAlive(long pid, String mainClass) {
    return PidFile.isDaemon(pid, mainClass);
  }

  /** Whether that process is Heartbeat 3, which accepts signals but no control requests. */
  public static boolean isHeartbeat3(long pid, String mainClass) {
    return PidFile.isHeartbeat3(pid, mainClass);
  }

  private int startAndRun() throws StartRefusal, InterruptedException {
    ConfigResult.Accepted files = readConfiguration();
    Configuration configuration = files.configuration();
    process.claimPidFile(
        options.paths().pidFile(), "heartbeat: already running", "ha restart --stop");
    process.replaceJournal(LogSetup.openConfiguredJournal(options, configuration));
    logStart(files);
    createDirectories();
    NodeUuid uuid = loadUuid(configuration);
    DaemonContext context = new DaemonContext(options, configuration, process.journal());
    context.prioritizeCurrentThread();
    DaemonComponents components = new DaemonComponents(context, process.systemd());
    RealEffects effects = new RealEffects(context, components);
    Generation generation =
        effects.allocateNextGeneration(Generation.UNKNOWN).orElseThrow(StartRefusal::alreadyLogged);
    process.log(INFO, "Heartbeat generation: " + generation);
    components.historyService().recorder().onDaemonStarted(generation.number(), Version.text());
    registerCloseables(components, effects);
    components.vipManager().onConfigurationChanged();
    startLinks(components);
    ConfigReloader reloader = new ConfigReloader(context, components, uuid);
    openControlChannels(context, components, effects, reloader);
    installSignalHandlers(context, components, reloader);
    process.closeOnExit(components.metrics());
    components.metrics().start();
    process.closeOnExit(components.configFileMonitor());
    components.configFileMonitor().start(files);
    requireAllThreads();
    // Only now, so that a refused start leaves no copy.
    new LoadedFiles(options.paths().configuration(), options.paths().state()).saveAtStart();
    LoadedChange change =
        LoadedChangeReader.read(
            options.paths().configuration(), options.paths().state(), configuration.policy());
    // All slow steps come before the engine first reads the clock.
    enableRealtime(context);
    components.auxiliaryServices().watchdog().open();
    NetworkEventDispatcher network = new NetworkEventDispatcher(context, components);
    process.closeOnExit(network);
    network.start();
    components.health().onConfigurationChanged();
    components.director().applyConfiguration();
    components.replication().retireUnlistedRecords();
    components.replication().applyConfiguration(configuration);
    List<Group> leftRunning = components.groupMarkers().readAll(configuration.groups());
    List<AddressEvent> adopted = components.leases().adoptLeftoverAddresses(leftRunning);
    reportReady();
    Engine engine =
        Engine.create(
            context.now(),
            ConfigMapper.engineConfig(configuration, uuid, options.manageResources()),
            generation,
            leftRunning,
            effects);
    engine.protectPasswordsOf(change);
    adopted.forEach(event -> engine.onAddressEvent(context.now(), event));
    engine.setLoadedChange(context.now(), change);
    return runEventLoop(context, components, engine, configuration);
  }

  private void reportReady() throws InterruptedException {
    process.reportReady();
    if (process.systemd().notifyReady() instanceof Outcome.Failed(String reason)) {
      process.log(WARN, reason);
    }
  }

  /** A node whose links cannot receive would declare its peers dead. */
  private static void requireAllThreads() throws StartRefusal {
    if (Threads.hasPostponedStarts()) {
      throw new StartRefusal(
          EXIT_FAILED, ERROR, "The host is short of tasks or memory, heartbeat not started.");
    }
  }

  private void logStart(ConfigResult.Accepted files) {
    ConfigProblemLog.log(files, options.verbose());
    process.log(INFO, "Configuration validated. Starting heartbeat " + Version.text());
    process.log(INFO, "heartbeat: version " + Version.text());
    if (options.verbose()) {
      files
          .configuration()
          .parameters()
          .forEach((name, value) -> process.log(INFO, name + " = " + value));
    }
  }

  private void registerCloseables(DaemonComponents components, RealEffects effects) {
    process.closeOnExit(DebugLogWriter::flush);
    process.closeOnExit(components.historyService().history());
    process.closeOnExit(components.clientRecovery());
    // Closed when every message that peers wait for has been sent.
    process.closeOnExit(components.health());
    process.closeOnExit(components.director());
    process.closeOnExit(components.replication());
    process.closeOnExit(() -> components.links().close());
    process.closeOnExit(components.serialLinks());
    process.closeOnExit(() -> components.pingLinks().close());
    // Closed after the respawned programs, which would report the lost connection.
    process.closeOnExit(effects.clientApi());
    process.closeOnExit(() -> components.silentPeerDiagnosis().close());
    process.closeOnExit(() -> components.auxiliaryServices().close());
    process.closeOnExit(() -> components.leases().close());
    process.closeOnExit(effects.resourceExecutor());
    process.closeOnExit(components.vipManager());
  }

  private int runEventLoop(
      DaemonContext context,
      DaemonComponents components,
      Engine engine,
      Configuration configuration)
      throws InterruptedException {
    components.drbd().onConfigurationChanged();
    components.hostProblemRelay().start();
    RehearsalTrigger rehearsal = new RehearsalTrigger(context);
    CoreState core = RealReplicationHost.coreStateOf(engine, options.manageResources());
    EventLoopPriority priority =
        new EventLoopPriority(
            Libc::threadCpuNanos,
            context::prioritizeCurrentThread,
            context::makeCurrentThreadRealtime);
    context
        .eventLoop()
        .run(
            engine,
            components.auxiliaryServices().watchdog()::feed,
            () -> {
              Moment now = context.now();
              Duration deadtime = engine.config().policy().timing().deadtime();
              priority.update(now, deadtime);
              // Not earlier: on a busy host, the engine's first step may take longer than that.
              process.systemd().limitWatchdogToDeadtime(deadtime);
              process.systemd().pingWatchdog(now, reason -> process.log(WARN, reason));
              components.sampleGroupPlacements(engine);
              components.replication().observe(core);
              rehearsal.startIfDue(engine);
            });
    process.systemd().notifyStopping();
    components.auxiliaryServices().watchdog().closeDeviceOnExit();
    process.log(INFO, configuration.self() + " Heartbeat shutdown complete.");
    return 0;
  }

  private void requireReadableConfigFiles() throws StartRefusal {
    Path directory = options.paths().configuration();
    for (String name : List.of(ConfigFiles.HA_CF, ConfigFiles.AUTHKEYS, ConfigFiles.HARESOURCES)) {
      Path file = directory.resolve(name);
      if (Files.exists(file) && !Files.isReadable(file)) {
        throw new StartRefusal(
            EXIT_NOT_PERMITTED,
            ERROR,
            file + " cannot be read by this user; start heartbeat as root (sudo)");
      }
    }
  }

  private ConfigResult.Accepted readConfiguration() throws StartRefusal {
    requireReadableConfigFiles();
    ConfigResult checked = ConfigReader.read(options.paths().configuration(), Optional.empty());
    return switch (checked) {
      case ConfigResult.Rejected(List<Problem> problems) -> {
        ConfigProblemLog.log(problems, options.verbose());
        throw new StartRefusal(
            EXIT_CONFIGURATION, ERROR, "Configuration error, heartbeat not started.");
      }
      case ConfigResult.Accepted accepted -> accepted;
    };
  }

  private void createDirectories() throws StartRefusal {
    Path runDirectory = options.paths().controlSocket().toAbsolutePath().getParent();
    for (Path directory : List.of(runDirectory, options.paths().state())) {
      try {
        Files.createDirectories(directory);
      } catch (IOException e) {
        throw new StartRefusal(
            EXIT_FAILED, ERROR, "cannot create directory " + directory + ": " + e);
      }
    }
  }

  private NodeUuid loadUuid(Configuration configuration) throws StartRefusal {
    if (configuration.daemon().uuidFrom() == Configuration.Source.NODENAME) {
      return UuidFile.fromNodeName(configuration.self().text());
    }
    return switch (new UuidFile(options.paths().state().resolve("hb_uuid")).readOrCreate()) {
      case UuidFile.Identity.Known(NodeUuid uuid, Optional<String> notice) -> {
        notice.ifPresent(text -> process.log(WARN, text));
        yield uuid;
      }
      case UuidFile.Identity.Failed(String reason) ->
          throw new StartRefusal(EXIT_FAILED, ERROR, reason);
    };
  }

  private static void startLinks(DaemonComponents components) throws StartRefusal {
    components.watchStartupWait();
    components.serialLinks().applyConfiguration();
    boolean fatal = !components.pingLinks().start().isEmpty();
    for (LinkSet.Unopened unopened : components.links().start()) {
      fatal |= unopened.failure().kind().isFatalAtStart();
    }
    if (fatal) {
      // The link has already logged cause and fix.
      throw StartRefusal.alreadyLogged();
    }
  }

  private void openControlChannels(
      DaemonContext context,
      DaemonComponents components,
      RealEffects effects,
      ConfigReloader reloader)
      throws StartRefusal {
    process.requireOpenAndRegister(
        ControlServer.open(
            options.paths().controlSocket(),
            new ControlDispatcher(context, components, effects, reloader),
            client -> PeerCredentials.of(client).uid()));
    process.requireOpenAndRegister(
        Fifo.open(
            options.paths().fifo(),
            texts -> context.eventLoop().post(e -> e.onScriptMessage(context.now(), texts)),
            warning -> process.log(WARN, warning)));
    // The history starts last, so that a daemon that refuses to start records no event.
    components.historyService().history().start();
  }

  private void installSignalHandlers(
      DaemonContext context, DaemonComponents components, ConfigReloader reloader) {
    process.installSignalHandler(
        Signals.Name.TERM,
        () -> context.eventLoop().post(engine -> components.beginShutdown(engine, "signal TERM")));
    process.installSignalHandler(Signals.Name.HUP, () -> reloader.reload(() -> true, _ -> {}));
    process.installSignalHandler(Signals.Name.INT, () -> {});
    process.installSignalHandler(Signals.Name.USR1, () -> adjustDebugLevel(1));
    process.installSignalHandler(Signals.Name.USR2, () -> adjustDebugLevel(-1));
  }

  private void adjustDebugLevel(int step) {
    Journal journal = process.journal();
    int level = journal.setDebugLevel(journal.debugLevel() + step);
    long pid = ProcessHandle.current().pid();
    process.log(INFO, "debug now set to %d [pid %d]".formatted(level, pid));
  }

  /** Called on the event loop's thread, whose latency decides whether heartbeats are on time. */
  private void enableRealtime(DaemonContext context) {
    if (context.realtimePriority().isEmpty()) {
      return;
    }
    int priority = context.realtimePriority().getAsInt();
    // A set, because the collector's thread is refused for the same reason as this one.
    for (Outcome outcome :
        new LinkedHashSet<>(
            List.of(
                Libc.setRealtimePriority(priority),
                Libc.prioritizeOtherThreads(priority),
                Libc.lockMemory()))) {
      if (outcome instanceof Outcome.Failed(String reason)) {
        process.log(WARN, reason);
      }
    }
  }
}
