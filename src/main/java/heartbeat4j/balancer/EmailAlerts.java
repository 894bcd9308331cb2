package heartbeat4j.balancer;

import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.health.ServerState;
import heartbeat4j.balancer.health.ServiceEvent;
import heartbeat4j.balancer.model.AlertSettings;
import heartbeat4j.balancer.model.AlertSettings.State;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.probe.ProbeRunner;
import heartbeat4j.balancer.runtime.DirectorLog;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.ScriptText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Sends email when real servers fail or recover, and repeats it while they are down. Simultaneous
 * events are combined into one message.
 */
final class EmailAlerts implements AutoCloseable {
  /** Concurrent deliveries; further alerts are dropped with a warning in the log. */
  private static final int SENDERS_MAX = 10;

  /** How long shutdown waits for deliveries in progress. */
  private static final Duration SHUTDOWN_WAIT_MAX = Duration.ofSeconds(5);

  private record ServerKey(ServiceAddress virtual, Endpoint server) {}

  private final Mailer mailer;
  private final Predicate<ServiceAddress> isOwned;
  private final DirectorLog log;
  private final Map<AlertSettings, List<String>> queuedLines = new LinkedHashMap<>();

  /** The servers that are down, with the time of their last alert. */
  private final Map<ServerKey, Moment> lastAlerted = new HashMap<>();

  private final List<Thread> senders = new ArrayList<>();

  /**
   * Creates the alerts of one node.
   *
   * @param isOwned selects the services that this node reports on; its peer checks the same servers
   */
  EmailAlerts(Mailer mailer, Predicate<ServiceAddress> isOwned, DirectorLog log) {
    this.mailer = mailer;
    this.isOwned = isOwned;
    this.log = log;
  }

  void queueServerAlerts(State state, List<ServiceEvent> events) {
    for (ServiceEvent event : events) {
      AlertSettings alerts = event.service().alerts();
      if (event.kind() == ServiceEvent.Kind.SERVER
          && alerts.isEnabledIn(state)
          && isOwned.test(event.service().virtual())) {
        queuedLines
            .computeIfAbsent(alerts, _ -> new ArrayList<>())
            .add(ScriptText.reveal(event.text()));
      }
    }
  }

  /** Queues an alert that this node has stopped balancing these services. */
  void queueStopAlerts(String node, List<VirtualService> services) {
    for (VirtualService service : services) {
      if (service.alerts().isEnabledIn(State.STOPPING)) {
        queuedLines
            .computeIfAbsent(service.alerts(), _ -> new ArrayList<>())
            .add(node + " no longer balances " + service.virtual());
      }
    }
  }

  /** Called periodically: queues the reminders that are due and sends all queued alerts. */
  void sendDueAlerts(Moment now, ServerHealthTracker tracker) {
    Set<ServerKey> downServers = new HashSet<>();
    for (VirtualService service : tracker.file().services()) {
      if (service.alerts().repeatSeconds() > 0
          && service.alerts().isEnabledIn(State.RUNNING)
          && isOwned.test(service.virtual())) {
        service.servers().stream()
            .filter(it -> tracker.serverState(service, it) == ServerState.OUT)
            .forEach(server -> downServers.add(queueReminderIfDue(now, tracker, service, server)));
      }
    }
    lastAlerted.keySet().retainAll(downServers);
    sendQueued();
  }

  private void sendQueued() {
    queuedLines.forEach(this::send);
    queuedLines.clear();
  }

  private ServerKey queueReminderIfDue(
      Moment now, ServerHealthTracker tracker, VirtualService service, RealServer server) {
    ServerKey key = new ServerKey(service.virtual(), server.endpoint());
    Duration repeatInterval = Duration.ofSeconds(service.alerts().repeatSeconds());
    Moment last = lastAlerted.putIfAbsent(key, now);
    if (last != null && now.hasReached(last.plus(repeatInterval))) {
      lastAlerted.put(key, now);
      String reason = tracker.resultStreak(server).map(it -> ": " + it.last()).orElse("");
      queuedLines
          .computeIfAbsent(service.alerts(), _ -> new ArrayList<>())
          .add(
              "real server %s of %s is still down%s"
                  .formatted(server.endpoint(), service.virtual(), reason));
    }
    return key;
  }

  private void send(AlertSettings alerts, List<String> lines) {
    senders.removeIf(Threads::hasEnded);
    if (senders.size() >= SENDERS_MAX) {
      log.warn(
          "email alert of " + lines.size() + " lines dropped: too many deliveries in progress");
      return;
    }
    String more = lines.size() == 1 ? "" : " (and " + (lines.size() - 1) + " more)";
    String subject = lines.getFirst() + more;
    String text = String.join("\r\n", lines) + "\r\n";
    senders.add(
        Threads.start(
            "mail",
            () -> {
              try {
                mailer.send(alerts, subject, text);
              } catch (IOException e) {
                log.warn(
                    "cannot send email alert: "
                        + CheckResult.sanitize(ProbeRunner.describeFailure(e)));
              }
            }));
  }

  /** Call this after the director thread has ended. */
  @Override
  public void close() {
    sendQueued();
    long end = System.nanoTime() + SHUTDOWN_WAIT_MAX.toNanos();
    try {
      for (Thread sender : senders) {
        Threads.join(sender, Duration.ofNanos(Math.max(1, end - System.nanoTime())));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
