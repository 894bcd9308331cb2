package heartbeat4j.tools.plan;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.plan.Change;
import heartbeat4j.protocol.plan.Plan;
import heartbeat4j.protocol.plan.Plan.Effect;
import heartbeat4j.protocol.plan.Plan.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats a {@link Plan} as text: the verdict, the steps, the groups and the assumptions. */
final class PlanView {
  private PlanView() {}

  static List<String> lines(
      Change change,
      Plan plan,
      GroupLabels labels,
      List<String> needsRestart,
      List<DatabaseStatus> databases) {
    List<String> lines = new ArrayList<>();
    lines.add(describeChange(change) + ": " + summarizeEffects(plan) + ".");
    addSection(
        lines,
        "Steps",
        IntStream.range(0, plan.steps().size())
            .mapToObj(i -> (i + 1) + ". " + describeStep(plan.steps().get(i)))
            .toList());
    addSection(
        lines,
        "Groups",
        plan.groups().stream()
            .filter(it ->
                it.effect() != Effect.STAYS
                    || !it.reason().isEmpty()
                    || it.alternative().isPresent())
            .flatMap(it -> describeOutcome(it, labels))
            .toList());
    addSection(lines, "Databases", explainDatabases(plan, databases));
    addSection(lines, "Needs a restart", needsRestart);
    addSection(lines, "Assumptions", plan.assumptions());
    // Names come from configuration files, and must not control the terminal.
    return lines.stream()
        .map(it -> Resource.shortenDatabases(labels.applyTo(it)).replaceAll("\\p{Cc}", "?"))
        .toList();
  }

  private static String describeChange(Change change) {
    return switch (change) {
      case Change.Kill(NodeName node) -> "If " + node + " fails";
      case Change.Standby(NodeName node) -> "If " + node + " goes into standby";
      case Change.Reload _ -> "If all nodes reload";
    };
  }

  private static String summarizeEffects(Plan plan) {
    List<String> parts = new ArrayList<>();
    addEffectCount(parts, plan, Effect.NOWHERE, "has nowhere to run", "have nowhere to run");
    addEffectCount(parts, plan, Effect.MOVES, "moves", "move");
    addEffectCount(parts, plan, Effect.STARTS, "starts", "start");
    addEffectCount(parts, plan, Effect.REMOVED, "is removed", "are removed");
    addEffectCount(parts, plan, Effect.STAYS, "stays", "stay");
    addEffectCount(parts, plan, Effect.DISABLED, "is disabled", "are disabled");
    if (plan.steps().isEmpty()) {
      parts.add("no script runs");
    }
    return String.join(", ", parts);
  }

  private static void addEffectCount(
      List<String> parts, Plan plan, Effect effect, String singular, String plural) {
    long count = plan.groups().stream().filter(it -> it.effect() == effect).count();
    String noun = !parts.isEmpty() ? "" : count == 1 ? "group " : "groups ";
    if (count > 0) {
      parts.add(count + " " + noun + (count == 1 ? singular : plural));
    }
  }

  private static String describeStep(Plan.Step step) {
    return switch (step) {
      case Plan.Fence(NodeName node, NodeName victim) -> node + " fences " + victim;
      case Plan.Scripts(NodeName node, Verb verb, _, List<Resource> resources) ->
          "%s %ss %s"
              .formatted(
                  node,
                  verb.word(),
                  resources.stream().map(Resource::text).collect(Collectors.joining(", ")));
    };
  }

  private static Stream<String> describeOutcome(Outcome outcome, GroupLabels labels) {
    String from = outcome.from().map(NodeName::text).orElse("");
    String to = outcome.to().map(NodeName::text).orElse("");
    String effect =
        switch (outcome.effect()) {
          case STAYS -> "stays on " + to;
          case MOVES -> "moves from " + from + " to " + to;
          case STARTS -> "runs on " + to;
          case NOWHERE -> "has nowhere to run";
          case DISABLED -> "is disabled";
          case REMOVED -> "is no longer a group in haresources";
        };
    String reason = outcome.reason().isEmpty() ? "" : ": " + outcome.reason();
    return Stream.concat(
        Stream.of(labels.displayName(outcome.group().text()) + " " + effect + reason),
        outcome
            .alternative()
            .map("  After a manual move it stays on %1$s; run ha plan there."::formatted)
            .stream());
  }

  /** The plan knows a stale replica only by its failing check. */
  private static List<String> explainDatabases(Plan plan, List<DatabaseStatus> databases) {
    return plan.groups().stream()
        .filter(it -> it.effect() != Effect.STAYS)
        .flatMap(group -> databases.stream().filter(it -> it.group().equals(group.group().text())))
        .flatMap(it -> it.explain().stream())
        .toList();
  }

  private static void addSection(List<String> lines, String title, List<String> entries) {
    if (!entries.isEmpty()) {
      lines.add("");
      lines.add(title + ":");
      entries.forEach(it -> lines.add("  " + it));
    }
  }
}
