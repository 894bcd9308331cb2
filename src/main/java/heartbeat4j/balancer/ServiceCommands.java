package heartbeat4j.balancer;

import heartbeat4j.balancer.health.ServerNotifications.Notification;
import heartbeat4j.balancer.health.ServiceEvent;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.model.VirtualService.NotifyCommands;
import heartbeat4j.balancer.runtime.DirectorLog;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.linux.threads.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the configured fallback, quorum, notify and callback commands of virtual services. */
final class ServiceCommands implements AutoCloseable {
  /** A command that runs longer is killed. */
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);

  /** How long shutdown waits for each running command. */
  private static final Duration SHUTDOWN_WAIT_MAX = Duration.ofSeconds(5);

  /** How long a command waits for the previous one, which may stay in the foreground. */
  private static final Duration PREDECESSOR_WAIT_MAX = Duration.ofSeconds(2);

  private final ProgramRunner programs;
  private final DirectorLog log;

  /** Services whose last fallback notification was "start". */
  private final Map<ServiceAddress, VirtualService> inFallback = new HashMap<>();

  /** The last fallback command of each service: "stop" must not overtake "start". */
  private final Map<ServiceAddress, Thread> lastFallbackThreads = new HashMap<>();

  /** The last notify command of each real server, by its arguments. */
  private final Map<List<String>, Thread> lastNotifyThreads = new HashMap<>();

  private final List<Thread> running = new ArrayList<>();

  ServiceCommands(ProgramRunner programs, DirectorLog log) {
    this.programs = programs;
    this.log = log;
  }

  /** Runs the fallback and quorum commands of a service that went down or came up. */
  void onServiceEvent(ServiceEvent event) {
    VirtualService service = event.service();
    if (event.warning()) {
      inFallback.put(service.virtual(), service);
    } else {
      inFallback.remove(service.virtual());
    }
    service
        .fallbackCommand()
        .ifPresent(command -> runFallbackCommand(command, service, event.warning()));
    NotifyCommands commands = service.quorumCommands();
    (event.warning() ? commands.down() : commands.up())
        .ifPresent(c -> runInBackground(c, List.of()));
  }

  /**
   * Starts the fallback command of services that were never up, or got the command by a reload.
   * Their quorum was not lost, so {@code quorum_down} does not run.
   */
  void startPendingFallbackCommands(List<VirtualService> down) {
    for (VirtualService service : down) {
      VirtualService before = inFallback.get(service.virtual());
      if (service.fallbackCommand().isPresent()
          && (before == null || before.fallbackCommand().isEmpty())) {
        inFallback.put(service.virtual(), service);
        runFallbackCommand(service.fallbackCommand().get(), service, true);
      }
    }
  }

  private void runFallbackCommand(String command, VirtualService service, boolean start) {
    String virtual =
        switch (service.virtual()) {
          case ServiceAddress.Address a -> a.endpoint().toString();
          case ServiceAddress.Mark m -> "" + m.number();
        };
    String protocol =
        service.virtual() instanceof ServiceAddress.Address a ? a.protocol().word() : "fwm";
    List<String> arguments = List.of(start ? "start" : "stop", virtual, protocol);
    lastFallbackThreads.values().removeIf(Threads::hasEnded);
    Optional<Thread> previous = Optional.ofNullable(lastFallbackThreads.get(service.virtual()));
    lastFallbackThreads.put(service.virtual(), startAfterPrevious(previous, command, arguments));
  }

  /** Runs a notify command after the previous one for the same real server. */
  void runNotifyCommand(Notification notification) {
    List<String> arguments = notification.arguments();
    log.info("running " + notification.command() + " " + String.join(" ", arguments));
    lastNotifyThreads.values().removeIf(Threads::hasEnded);
    Optional<Thread> previous = Optional.ofNullable(lastNotifyThreads.get(arguments));
    lastNotifyThreads.put(
        arguments, startAfterPrevious(previous, notification.command(), arguments));
  }

  /** Runs a command in the background. */
  void runInBackground(String command, List<String> arguments) {
    startAfterPrevious(Optional.empty(), command, arguments);
  }

  private Thread startAfterPrevious(
      Optional<Thread> previous, String command, List<String> arguments) {
    running.removeIf(Threads::hasEnded);
    running.add(
        Threads.start("director-command", () -> awaitPreviousAndRun(previous, command, arguments)));
    return running.getLast();
  }

  private void awaitPreviousAndRun(
      Optional<Thread> previous, String command, List<String> arguments) {
    try {
      if (previous.isPresent()) {
        Threads.join(previous.get(), PREDECESSOR_WAIT_MAX);
      }
      ProgramRunner.ProgramResult result = programs.run(command, arguments, COMMAND_TIMEOUT);
      if (!result.succeeded()) {
        log.warn("command " + command + " failed: " + result.description());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs the commands for daemon shutdown: fallback "stop" and, where set, {@code quorum_down}.
   *
   * @param up the services that have quorum
   */
  void runShutdownCommands(List<VirtualService> up) {
    for (VirtualService service : inFallback.values()) {
      service.fallbackCommand().ifPresent(command -> runFallbackCommand(command, service, false));
    }
    up.stream()
        .map(VirtualService::quorumCommands)
        .filter(NotifyCommands::downOnShutdown)
        .flatMap(commands -> commands.down().stream())
        .forEach(command -> runInBackground(command, List.of()));
  }

  /** Waits for running commands, which would otherwise end with the daemon. */
  @Override
  public void close() {
    try {
      for (Thread command : running) {
        Threads.join(command, SHUTDOWN_WAIT_MAX);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
