package heartbeat4j.daemon.resource;

import heartbeat4j.config.host.Prerequisites;
import heartbeat4j.daemon.config.LocalHostFacts;
import heartbeat4j.daemon.config.ProcessCapabilities;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice.Level;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Reports what this node lacks to start its groups, before a failover needs it. It has no effect on
 * ownership. Files are examined on a thread of its own; its state belongs to the event loop.
 */
public final class TakeoverCheck implements AutoCloseable {
  /** Packages and scripts come and go without a reload. */
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final DaemonContext context;
  private final ProcessCapabilities capabilities = ProcessCapabilities.ofThisProcess();
  private final ScheduledExecutorService executor =
      Threads.scheduler(Threads.factory("takeover check"));
  private Optional<ScheduledFuture<?>> schedule = Optional.empty();
  private Map<String, Set<GroupName>> findings = Map.of();

  public TakeoverCheck(DaemonContext context) {
    this.context = context;
  }

  /** Checks at once and then periodically; called again after each reload. */
  public void start() {
    if (context.options().manageResources()) {
      schedule.ifPresent(earlier -> earlier.cancel(false));
      schedule =
          Optional.of(
              executor.scheduleWithFixedDelay(
                  this::checkPrerequisites, 0, INTERVAL.toSeconds(), TimeUnit.SECONDS));
    }
  }

  private void checkPrerequisites() {
    var host = new LocalHostFacts(context.options().paths().configuration(), Optional.empty());
    var found =
        Prerequisites.findMissing(context.configuration().policy(), host, capabilities::lacks);
    context.eventLoop().post(_ -> updateFindings(found));
  }

  private void updateFindings(Map<String, Set<GroupName>> found) {
    found.forEach((finding, groups) -> {
      if (!findings.containsKey(finding)) {
        context.log(
            Level.WARN, "Takeover of %s is at risk: %s".formatted(describeGroups(groups), finding));
      }
    });
    if (found.isEmpty() && !findings.isEmpty()) {
      context.log(Level.INFO, "Takeover is no longer at risk: nothing is missing on this node");
    }
    findings = found;
  }

  /** The groups for whose start something is missing. */
  public Set<GroupName> groupsAtRisk() {
    Set<GroupName> groups = new TreeSet<>();
    findings.values().forEach(groups::addAll);
    return groups;
  }

  /** One row for each finding. */
  public List<StatusDocument.Helper> statusRows() {
    return findings.entrySet().stream()
        .map(it ->
            StatusDocument.Helper.failed(
                Code.TAKEOVER_AT_RISK,
                "takeover of " + describeGroups(it.getValue()),
                HelperStatus.AT_RISK,
                it.getKey()))
        .toList();
  }

  private static String describeGroups(Set<GroupName> groups) {
    String first = "group " + groups.iterator().next();
    return groups.size() == 1 ? first : "%s and %d more".formatted(first, groups.size() - 1);
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
