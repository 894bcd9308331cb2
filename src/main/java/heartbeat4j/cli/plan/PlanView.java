package heartbeat4j.cli.plan;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.plan.Change;
import heartbeat4j.core.plan.Plan;
import heartbeat4j.core.plan.Plan.Effect;
import heartbeat4j.core.plan.Plan.Outcome;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.Verb;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats a {@link Plan} as text: the verdict, the steps, the groups and the assumptions. */
final class PlanView {
    private PlanView() {}

    static List<String> lines(Change change, Plan plan, List<String> needsRestart) {
        List<String> lines = new ArrayList<>();
        lines.add(condition(change) + ": " + verdict(plan) + ".");
        section(
                lines,
                "Steps",
                IntStream.range(0, plan.steps().size())
                        .mapToObj(i -> (i + 1) + ". " + step(plan.steps().get(i)))
                        .toList());
        section(
                lines,
                "Groups",
                plan.groups().stream()
                        .filter(
                                it ->
                                        it.effect() != Effect.STAYS
                                                || !it.reason().isEmpty()
                                                || it.alternative().isPresent())
                        .flatMap(PlanView::outcome)
                        .toList());
        section(lines, "Needs a restart", needsRestart);
        section(lines, "Assumptions", plan.assumptions());
        // Names come from configuration files, and must not control the terminal.
        return lines.stream().map(it -> it.replaceAll("\\p{Cc}", "?")).toList();
    }

    private static String condition(Change change) {
        return switch (change) {
            case Change.Kill(NodeName node) -> "If " + node + " fails";
            case Change.Standby(NodeName node) -> "If " + node + " goes into standby";
            case Change.Reload _ -> "If all nodes reload";
        };
    }

    private static String verdict(Plan plan) {
        List<String> parts = new ArrayList<>();
        count(parts, plan, Effect.NOWHERE, "has nowhere to run", "have nowhere to run");
        count(parts, plan, Effect.MOVES, "moves", "move");
        count(parts, plan, Effect.STARTS, "starts", "start");
        count(parts, plan, Effect.REMOVED, "is removed", "are removed");
        count(parts, plan, Effect.STAYS, "stays", "stay");
        count(parts, plan, Effect.DISABLED, "is disabled", "are disabled");
        if (plan.steps().isEmpty()) {
            parts.add("no script runs");
        }
        return String.join(", ", parts);
    }

    private static void count(
            List<String> parts, Plan plan, Effect effect, String one, String many) {
        long count = plan.groups().stream().filter(it -> it.effect() == effect).count();
        String noun = !parts.isEmpty() ? "" : count == 1 ? "group " : "groups ";
        if (count > 0) {
            parts.add(count + " " + noun + (count == 1 ? one : many));
        }
    }

    private static String step(Plan.Step step) {
        return switch (step) {
            case Plan.Fence(NodeName node, NodeName victim) -> node + " fences " + victim;
            case Plan.Scripts(NodeName node, Verb verb, _, List<Resource> resources) ->
                    "%s %ss %s"
                            .formatted(
                                    node,
                                    verb.word(),
                                    resources.stream()
                                            .map(Resource::text)
                                            .collect(Collectors.joining(", ")));
        };
    }

    private static Stream<String> outcome(Outcome outcome) {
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
                Stream.of(outcome.group() + " " + effect + reason),
                outcome
                        .alternative()
                        .map(
                                "  After a manual move it stays on %1$s; run ha plan there."
                                        ::formatted)
                        .stream());
    }

    private static void section(List<String> lines, String title, List<String> entries) {
        if (!entries.isEmpty()) {
            lines.add("");
            lines.add(title + ":");
            entries.forEach(it -> lines.add("  " + it));
        }
    }
}
