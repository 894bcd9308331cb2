package heartbeat4j.daemon;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.config.AgentMetadata;
import heartbeat4j.daemon.config.ConfigMapper;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.fencing.Fencer;
import heartbeat4j.daemon.fencing.Reboot;
import heartbeat4j.daemon.fencing.WatchdogManager;
import heartbeat4j.daemon.resource.TakeoverCheck;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.runtime.SystemdNotifier;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.netlink.RouteBackups;
import heartbeat4j.linux.process.RespawnedPrograms;
import heartbeat4j.linux.process.ScriptRunner;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice.Level;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The services that run alongside the event loop: watchdog, fence device, respawned programs, route
 * backups and the takeover check. Called on the event loop's thread.
 */
final class AuxiliaryServices {
  /** The daemon's exit code after it has requested a reboot. */
  private static final int REBOOTING = 1;

  private final DaemonContext context;
  private final SystemdNotifier systemd;
  private final WatchdogManager watchdog;
  private final Fencer fencer;
  private final RespawnedPrograms programs;
  private final Reboot reboot;
  private final RouteBackups routes;
  private final TakeoverCheck takeoverCheck;
  private boolean joined;

  AuxiliaryServices(
      DaemonContext context,
      SystemdNotifier systemd,
      Path runDirectory,
      Path stateDirectory,
      Fencer.TestListener fenceTests) {
    this.context = context;
    this.systemd = systemd;
    this.watchdog = new WatchdogManager(context, systemd);
    this.fencer =
        new Fencer(context, stateDirectory, runDirectory, AgentMetadata::readFile, fenceTests);
    this.reboot = new Reboot(System.getenv().getOrDefault("HA_REBOOT", ""));
    this.programs =
        new RespawnedPrograms(
            runDirectory.resolve("respawn"),
            stateDirectory.resolve("cores"),
            context::log,
            this::tryReboot);
    this.routes = RouteBackups.start(context::isVirtualIp, context::log);
    this.takeoverCheck = new TakeoverCheck(context);
    programs.reapedOrphans().forEach(this::logOrphan);
  }

  private void logOrphan(ScriptRunner.ReapedOrphan orphan) {
    context.log(
        orphan.gone() ? Level.WARN : Level.CRIT,
        "program %s (pid %d) was left running by a killed heartbeat daemon; it %s"
            .formatted(
                orphan.script(),
                orphan.pid(),
                orphan.gone() ? "has been terminated" : "cannot be killed"));
  }

  private boolean tryReboot(String cause) {
    Reboot chosen = watchdog.usesBmc() ? reboot.bypassingDrivers() : reboot;
    Outcome outcome =
        chosen.rebootNow(cause, it -> context.log(Level.CRIT, "Retrying the reboot: " + it));
    if (outcome instanceof Outcome.Failed(String reason)) {
      context.log(Level.CRIT, "Unable to force reboot: " + reason);
      return false;
    }
    return true;
  }

  /**
   * Reboots the host and halts the JVM, so that heartbeats stop even if the reboot is slow. If the
   * reboot fails, the watchdog expires. Without a watchdog the daemon keeps running, because peers
   * would otherwise take over resources that it cannot stop.
   */
  void rebootAndHalt(String reason) {
    watchdog.stopFeeding();
    Threads.start(
        "reboot",
        () -> {
          if (tryReboot(reason)) {
            Runtime.getRuntime().halt(REBOOTING);
          }
        });
  }

  WatchdogManager watchdog() {
    return watchdog;
  }

  TakeoverCheck takeoverCheck() {
    return takeoverCheck;
  }

  Fencer fencer() {
    return fencer;
  }

  /** Called when this node joins the cluster, and again with each later generation. */
  void onJoined() {
    if (!joined) {
      joined = true;
      fencer.startPeriodicDeviceTests();
      configureRespawnedPrograms();
      takeoverCheck.start();
    }
  }

  private void configureRespawnedPrograms() {
    programs.configure(
        ConfigMapper.respawnLines(context.configuration()),
        context.scriptEnvironment().forResources());
  }

  /** Applies a reloaded configuration. */
  void applyConfiguration(Configuration old) {
    Configuration current = context.configuration();
    watchdog.feed();
    if (joined) {
      if (!current.fencing().equals(old.fencing())) {
        fencer.onDeviceChanged();
      }
      fencer.startPeriodicDeviceTests();
      configureRespawnedPrograms();
      takeoverCheck.start();
    }
  }

  /** Called when the daemon begins to shut down. */
  void beginShutdown() {
    Configuration configuration = context.configuration();
    systemd.extendStopTimeout(
        context
            .agentTimeouts()
            .raise(configuration)
            .shutdownTimeIfAboveDefault(configuration.groups()));
    programs.beginShutdown();
  }

  List<StatusDocument.Helper> statusRows(List<Status.Fence> pendingFences, Engine engine) {
    List<StatusDocument.Helper> all = new ArrayList<>();
    watchdog.currentStatusRow(engine.watchdogUnarmedReason()).ifPresent(all::add);
    fencer.statusRow(pendingFences, engine.peers()).ifPresent(all::add);
    programs.programStates().forEach(program -> all.add(programStatusRow(program)));
    all.addAll(takeoverCheck.statusRows());
    return all;
  }

  private static StatusDocument.Helper programStatusRow(RespawnedPrograms.View program) {
    RespawnedPrograms.Line line = program.line();
    String name =
        "%s %s %s"
            .formatted(line.failfast() ? "failfast" : "respawn", line.user(), line.markedCommand());
    return switch (program.state()) {
      case RespawnedPrograms.State.Running(long pid, int restarts) ->
          StatusDocument.Helper.healthy(
              name,
              HelperStatus.RUNS,
              "pid " + pid + (restarts == 0 ? "" : ", restarted " + restarts + "x"));
      case RespawnedPrograms.State.Waiting(String reason) ->
          StatusDocument.Helper.healthy(name, HelperStatus.STARTING, reason);
      case RespawnedPrograms.State.NotRun(String reason) ->
          StatusDocument.Helper.failed(Code.RESPAWN_FAILED, name, HelperStatus.RETRYING, reason);
      case RespawnedPrograms.State.Over(String reason) ->
          StatusDocument.Helper.healthy(name, HelperStatus.ENDED, reason);
      case RespawnedPrograms.State.GivenUp(String reason) ->
          StatusDocument.Helper.failed(Code.RESPAWN_FAILED, name, HelperStatus.GIVEN_UP, reason);
    };
  }

  /** Stops the services, and the respawned programs in reverse order; blocks until they exit. */
  void close() {
    takeoverCheck.close();
    programs.close();
    fencer.close();
    routes.close();
  }
}
