package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.HealthDraft.Monitored;
import heartbeat4j.config.hacf.HealthDraft.Tracked;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.config.model.Probe;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Warns about health check directives that are valid but probably not what was intended. */
final class HealthConfigValidator {
  /** Up to this interval, a single failed check may only be a load spike. */
  private static final Duration SHORT_INTERVAL = Duration.ofSeconds(10);

  private static final Pattern HAS_START = Pattern.compile("\\bstart\\W*\\)");
  private static final Pattern HAS_STATUS = Pattern.compile("\\bstatus\\b|init-d-script");

  private final ConfigDraft draft;

  private HealthConfigValidator(ConfigDraft draft) {
    this.draft = draft;
  }

  static void run(ConfigDraft draft) {
    HealthConfigValidator checks = new HealthConfigValidator(draft);
    draft.health.monitored.forEach(checks::checkMonitor);
    draft.health.tracked.forEach(checks::checkTrackDirective);
    draft.health.nodeLimits.forEach(checks::checkNodeNames);
    checks.checkPreemptDelay();
  }

  /** A misspelt name would disable the line on all nodes. */
  private void checkNodeNames(HealthDraft.NodeLimit line) {
    List<String> known = draft.nodes.stream().map(NodeName::text).toList();
    for (String name : line.nodes()) {
      if (!known.isEmpty() && !known.contains(name)) {
        line.place()
            .error(
                "nodes=: %s is not a node of this cluster; write one of %s",
                ConfigText.quoted(name), String.join(", ", known));
      }
    }
  }

  private void checkMonitor(Monitored line) {
    String subject = "monitor " + ConfigText.printable(line.target());
    noteIfOneFailureSuffices(line.place(), subject, line.interval(), line.fall());
  }

  private void checkTrackDirective(Tracked line) {
    String name = ConfigText.printable(line.name().text());
    switch (line.probe()) {
      case Probe.Script script ->
          noteIfOneFailureSuffices(
              line.place(), "track_script " + name, script.interval(), line.fall());
      case Probe.Interface trackedInterface -> {
        if (!draft.witnesses.contains(draft.self)
            && draft.hostFacts.networkInterface(trackedInterface.name()).isEmpty()) {
          line.place()
              .warn(
                  "track_interface: there is no interface %s now; the check"
                      + " fails until it appears",
                  ConfigText.quoted(trackedInterface.name()));
        }
      }
      case Probe.Program _, Probe.File _, Probe.Replica _ -> {}
    }
  }

  private void noteIfOneFailureSuffices(Place place, String subject, Duration interval, int fall) {
    if (fall == 1 && interval.compareTo(SHORT_INTERVAL) <= 0 && draft.nodes.size() > 1) {
      place.note(
          "%s: with fall=1 a single slow response counts as a failure; consider fall=2", subject);
    }
  }

  private void checkPreemptDelay() {
    boolean hasDelay = draft.health.preemptDelay.filter(Duration::isPositive).isPresent();
    if (hasDelay && draft.failback == Failback.OFF) {
      draft
          .placeOf(Directive.PREEMPT_DELAY)
          .warn("preempt_delay has no effect with auto_failback off");
    }
  }

  /** Checks that each monitored resource supports the status operation. */
  static void checkStatusAction(ConfigDraft draft, Monitored line, Group group, Monitor monitor) {
    String subject = "monitor " + ConfigText.printable(line.target());
    for (Resource resource : monitor.resource().map(List::of).orElseGet(group::resources)) {
      if (!resource.text().matches("[!-~]+")) {
        line.place()
            .error(
                "%s: %s cannot be monitored: it contains non-ASCII characters",
                subject, ConfigText.quoted(resource.text()));
      }
      Optional<String> text = draft.hostFacts.readResourceScript(resource.script());
      if (draft.mayRunHere(group)
          && DatabaseResource.of(resource).isEmpty()
          && text.filter(script -> lacksStatusAction(draft.hostFacts, script)).isPresent()) {
        line.place()
            .warn(
                "%s: the script %s has no \"status\" action; add one that exits"
                    + " with 0 only while the service runs",
                subject, ConfigText.quoted(resource.script()));
      }
    }
  }

  private static boolean lacksStatusAction(HostFacts host, String script) {
    // Under systemd, Debian's init functions pass every action to systemctl.
    boolean delegatesToSystemd =
        script.contains("/lsb/init-functions")
            && host.fileKind("/run/systemd/system") == FileKind.DIRECTORY;
    return HAS_START.matcher(script).find()
        && !HAS_STATUS.matcher(script).find()
        && !delegatesToSystemd;
  }
}
