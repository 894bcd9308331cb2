package heartbeat4j.core.ownership;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Explains a {@link Candidacy} to operators: who owns its groups, where they belong, and why. */
record CandidacyExplanation(Candidacy candidacy, Electorate electorate, Preemption preemption) {

    /** Adds the explanation to the status of one of its groups. */
    UnaryOperator<Status.GroupView> annotation(Moment now, Map<GroupName, List<NodeName>> owners) {
        String text = text(now);
        boolean unfit = candidacy.stance() == Stance.UNFIT;
        boolean held = preemption.held(now);
        Optional<Status.Wanted> wanted = wanted(now);
        return view ->
                view.because(
                                Formats.clauses(
                                        electorate.admin().explain(view.name(), candidacy),
                                        // Both can report the same failed monitor.
                                        text.contains(view.reason()) ? "" : view.reason(),
                                        text))
                        .placed(
                                Optional.of(
                                        new Status.Ownership(
                                                owners.get(view.name()), text, unfit, held)),
                                wanted.filter(_ -> !electorate.admin().disabled(view.name())));
    }

    /** The dual-ownership error. A pair uses Heartbeat's text, which log monitors match. */
    String dualOwnershipMessage(NodeName otherOwner) {
        Bundle bundle = candidacy.bundle();
        String whose = bundle.preferred().equals(electorate.self()) ? "our" : "foreign";
        return electorate.onlyPeer().isPresent()
                ? "Both machines own %s resources!".formatted(whose)
                : "Both %s and this node own %s".formatted(otherOwner, bundle);
    }

    Optional<Status.Wanted> wanted(Moment now) {
        return electorate
                .handover(candidacy)
                .map(it -> new Status.Wanted(it.to(), "a handover is in progress"))
                .or(
                        () ->
                                electorate
                                        .verdict(now, candidacy, preemption::whyAway)
                                        .map(Placement.Verdict::wanted));
    }

    /** The reason for the current stance; may be empty. */
    String text(Moment now) {
        return switch (candidacy.stance()) {
            case IDLE ->
                    Formats.clauses(
                            electorate.selfFence().unarmed().orElse(""),
                            electorate.memberChange().holdsStarts()
                                    ? "no group starts while the cluster settings change"
                                    : "",
                            electorate.healthProblems(candidacy),
                            electorate.blockingVotes(now, candidacy),
                            preemption.dampingMessage(now));
            case OWNING -> preemption.describe(now);
            case ASKING ->
                    Formats.clauses(
                            "requesting ownership: %d of %d votes"
                                    .formatted(
                                            candidacy.voteCount() + 1,
                                            electorate.majority().votesNeeded()),
                            candidacy.objection(now).orElse(""));
            case FOUND -> "found running on this node; requesting ownership";
            case RELEASING ->
                    "releasing" + candidacy.handover().map(it -> " to " + it.to()).orElse("");
            case UNFIT -> "it recently failed to start on this node";
        };
    }
}
