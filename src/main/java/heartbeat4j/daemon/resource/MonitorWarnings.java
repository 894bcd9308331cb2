package heartbeat4j.daemon.resource;

import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Action;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The monitors whose last check has passed without testing the service. */
public final class MonitorWarnings {
  private record Monitored(GroupName group, Resource resource, ApplicationCheck check) {}

  private final Consumer<Notice> log;
  private final Map<Monitored, String> warnings = new LinkedHashMap<>();

  public MonitorWarnings(Consumer<Notice> log) {
    this.log = log;
  }

  void record(Action.RunScript job, ApplicationCheck check, ScriptResult result) {
    Monitored monitored = new Monitored(job.group(), job.resource(), check);
    Optional<String> warning = ApplicationChecks.warningOf(result);
    if (warning.isEmpty()) {
      warnings.remove(monitored);
    } else if (warnings.put(monitored, warning.get()) == null) {
      String text = "The monitor of %s is inconclusive".formatted(job.resource());
      log.accept(new Notice(Notice.Level.WARN, text, warning.get()));
    }
  }

  /** A warning ends when its group leaves this node, or a reload changes the check. */
  public List<StatusDocument.Helper> statusRows(
      HealthConfig health, Predicate<GroupName> runsHere) {
    warnings
        .keySet()
        .removeIf(it ->
            !runsHere.test(it.group())
                || !health
                    .applicationCheckOf(it.group(), it.resource())
                    .equals(Optional.of(it.check())));
    return warnings.entrySet().stream()
        .map(it ->
            StatusDocument.Helper.failed(
                Code.CHECK_INCONCLUSIVE,
                "monitor " + it.getKey().resource().script(),
                HelperStatus.INCONCLUSIVE,
                it.getValue()))
        .toList();
  }
}
