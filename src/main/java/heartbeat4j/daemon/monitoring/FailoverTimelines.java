package heartbeat4j.daemon.monitoring;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.PublicNames;
import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.history.ResourceLabels;
import heartbeat4j.daemon.history.TimedEvent;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.OwnershipReason;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Draws the cluster's recent moves on the status page, without arguments and script output. */
final class FailoverTimelines {
  static final int FAILOVERS_MAX = 5;

  /** The number of steps shown. A longer timeline keeps its first steps and its last one. */
  static final int STEPS_MAX = 20;

  /** Further groups of one incident are only counted. */
  private static final int NAMES_MAX = 30;

  private static final Comparator<Failover> WORST_FIRST =
      Comparator.comparing((Failover it) -> Tone.ofResult(it.result()))
          .thenComparingLong(it -> -it.durationMillis());

  /** The causes whose code does not explain them. */
  private static final Map<String, String> CAUSES =
      Map.of(
          OwnershipReason.UNOWNED.code(), "no node was running the group",
          OwnershipReason.OPERATOR.code(), "requested by an operator",
          OwnershipReason.HEALTH.code(), "a health check or monitor failed",
          OwnershipReason.PING_NODES.code(), "the new owner reached more ping nodes",
          OwnershipReason.QUORUM.code(), "the owner lost quorum",
          OwnershipReason.CONFLICT.code(), "two nodes owned the group",
          OwnershipReason.CONFIGURATION.code(), "the configuration changed",
          OwnershipReason.WATCHDOG.code(), "the owner had no armed watchdog",
          OwnershipReason.LEGACY_PEER.code(), "requested by Heartbeat 3");

  private final Html html;
  private final PublicStatus status;

  FailoverTimelines(Html html, PublicStatus status) {
    this.html = html;
    this.status = status;
  }

  /**
   * Adds the section, with the newest move first. The moves are absent until they have been read.
   */
  void addSection(Optional<StatusSource.Moves> moves) {
    List<Failover> all = moves.map(StatusSource.Moves::list).orElse(List.of());
    List<Incident> incidents = Incident.of(all.stream().filter(this::shouldShow).toList());
    html.add("<section id=failovers><h2>Recent moves</h2>");
    for (String node : moves.map(StatusSource.Moves::missingNodes).orElse(List.of())) {
      html.add(
          "<p class=note>Moves to {} may be missing: its history is unavailable.</p>",
          ConfigText.printable(node));
    }
    if (incidents.isEmpty()) {
      html.add(
          "<p class=note>{}</p>", moves.isPresent() ? "None." : "The histories are being read.");
    }
    incidents.reversed().stream().limit(FAILOVERS_MAX).forEach(this::addTimeline);
    html.addOmittedNote(incidents.size(), FAILOVERS_MAX, "ha history");
    html.add("</section>");
  }

  /** A disabled group changes its owner without starting. */
  private boolean shouldShow(Failover failover) {
    PublicStatus.ResourceGroup group = status.groups().get(publicName(failover));
    boolean disabled = group != null && group.disabled();
    return !isInitialStart(failover)
        && !(disabled && failover.result() == Failover.Result.INCOMPLETE);
  }

  private String publicName(Failover failover) {
    return status.publicName().apply(failover.group());
  }

  private static boolean isInitialStart(Failover failover) {
    return failover.from().isEmpty()
        && failover.reason().equals(OwnershipReason.UNOWNED.code())
        && !failover.steps().getFirst().is(EventKind.OUTAGE_BEGAN)
        && failover.result() != Failover.Result.FAILED;
  }

  private void addTimeline(Incident incident) {
    List<Failover> failovers = incident.failovers().stream().sorted(WORST_FIRST).toList();
    Failover worst = failovers.getFirst();
    if (failovers.size() == 1) {
      addHeading(status.displayName(worst.group()), worst);
    } else {
      addHeading(failovers.size() + " groups", worst);
      addOtherGroups(worst, failovers.subList(1, failovers.size()));
    }
    addSteps(worst);
  }

  private void addHeading(String subject, Failover failover) {
    html.add(
        "<h3>{}: {}{} to {} ",
        describeKind(failover),
        subject,
        failover.from().isEmpty() ? "" : " from " + ConfigText.printable(failover.from()),
        ConfigText.printable(failover.to()));
    addResult(failover);
    html.add(
        "</h3><p class=note>{} &middot; {} &middot; <span class=time>total {}</span>",
        PageTimes.formatDate(failover.startMillis()),
        describeCause(failover),
        failover.result() == Failover.Result.INCOMPLETE
            ? "unknown"
            : Formats.secondsWithMillis(failover.durationMillis()));
    failover
        .partDurations()
        .forEach((part, millis) ->
            html.add(
                " &middot; <span class=time>{} {}</span>",
                part.code(),
                Formats.secondsWithMillis(millis)));
    html.add("</p>");
  }

  private static String describeKind(Failover failover) {
    return Stream.of(OwnershipReason.values())
        .filter(it -> it.code().equals(failover.reason()))
        .findFirst()
        .map(FailoverTimelines::describeKind)
        .orElse("Move");
  }

  /** Without the previous owner's events, a handover does not tell why that node gave way. */
  private static String describeKind(OwnershipReason reason) {
    return switch (reason) {
      case OPERATOR, SHUTDOWN, STANDBY, FAILBACK, CONFIGURATION, MAINTENANCE -> "Planned move";
      case NODE_FAILURE, HEALTH, PING_NODES, FAILED_START, QUORUM, CONFLICT, WATCHDOG -> "Failover";
      case HANDOVER, UNOWNED, ALREADY_RUNNING, LEGACY_PEER -> "Move";
    };
  }

  /** A failure is a matter of the past once its group runs, is disabled or has been removed. */
  private void addResult(Failover failover) {
    PublicStatus.ResourceGroup group = status.groups().get(publicName(failover));
    String code = failover.result().code();
    if (failover.result() == Failover.Result.OK
        || (group != null && !group.disabled() && !group.cluster().isStarted())) {
      html.addState(Tone.ofResult(failover.result()), code);
    } else {
      boolean runs = group != null && group.cluster().isStarted();
      html.addState(Tone.DISABLED, code + (runs ? ", but the group runs now" : ""));
    }
  }

  private static String describeCause(Failover failover) {
    return failover.steps().stream()
        .filter(it -> it.is(EventKind.GROUP_RELEASED) && !it.event().subject().isEmpty())
        .map(it -> "the check of " + it.event().subject() + " failed on " + it.node())
        .findFirst()
        .orElse(CAUSES.getOrDefault(failover.reason(), failover.reason().replace('_', ' ')));
  }

  private void addOtherGroups(Failover shown, List<Failover> others) {
    html.add(
        "<p class=note>The steps are those of {}. Other groups:",
        status.displayName(shown.group()));
    for (int i = 0; i < Math.min(others.size(), NAMES_MAX); i++) {
      Failover other = others.get(i);
      html.add("{} {}", i == 0 ? "" : ",", status.displayName(other.group()));
      if (other.result() != Failover.Result.OK) {
        html.add(" ");
        addResult(other);
      }
    }
    html.add("</p>");
    html.addOmittedNote(others.size(), NAMES_MAX, "ha history");
  }

  private void addSteps(Failover failover) {
    String group = status.displayName(failover.group());
    html.add("<ol>");
    List<TimedEvent> steps = failover.steps();
    for (int i = 0; i < steps.size(); i++) {
      if (i < STEPS_MAX - 1 || i == steps.size() - 1) {
        addStep(failover, group, steps.get(Math.max(0, i - 1)), steps.get(i));
      }
    }
    html.add("</ol>");
    html.addOmittedNote(steps.size(), STEPS_MAX, "ha history");
  }

  /** The bar spans the time since the previous step. */
  private void addStep(Failover failover, String group, TimedEvent previous, TimedEvent step) {
    long offset = step.millis() - failover.startMillis();
    long total = Math.max(1, failover.durationMillis());
    long begin = (previous.millis() - failover.startMillis()) * 1000 / total;
    long end = offset * 1000 / total;
    html.add(
        """
        <li><span class=time>+{}</span> <span>{}</span><svg aria-hidden=true>\
        <rect x='{}%' width='{}%' y='3' height='8'/><circle cx='{}%' cy='7' r='4'/></svg>
        """,
        Formats.secondsWithMillis(offset),
        describeRedactedStep(step, group),
        begin / 10.0,
        Math.max(0, end - begin) / 10.0,
        end / 10.0);
  }

  private static String describeRedactedStep(TimedEvent step, String group) {
    HistoryEvent event = step.event().redacted().withGroup(group);
    String resource = ResourceLabels.withoutTag(step.event().resource());
    if (resource.isEmpty()) {
      return event.describe();
    }
    return event.withResource(PublicNames.ofResource(Resource.parse(resource))).describe();
  }
}
