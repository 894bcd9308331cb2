package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Outbox;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The {@link Candidacy} of each bundle in haresources, and of removed ones until they stop. */
final class Candidacies {
    private final Electorate electorate;
    private final ResourceTable resources;
    private final Outbox outbox;

    /** By the names of their bundles, as all that nodes tell each other. */
    private final Map<GroupName, Candidacy> byName = new LinkedHashMap<>();

    private Bundles bundles;
    private long revision = -1;

    Candidacies(Policy policy, Electorate electorate, ResourceTable resources, Outbox outbox) {
        this.electorate = electorate;
        this.resources = resources;
        this.outbox = outbox;
        this.bundles = new Bundles(policy, List.of());
    }

    /** Follows haresources; returns true when its lines may have changed. */
    boolean follow(Moment now, Policy policy, Phase phase) {
        if (revision == resources.revision()) {
            return false;
        }
        revision = resources.revision();
        Bundles before = bundles;
        bundles = new Bundles(policy, resources.lines());
        for (Bundle bundle : bundles.all()) {
            Candidacy candidacy =
                    byName.computeIfAbsent(
                            bundle.name(),
                            _ -> new Candidacy(now, bundle, electorate, resources, outbox));
            candidacy.redefine(bundle);
            // A part that is split off must not be reported as idle, even for one heartbeat.
            if (before.isMerged(bundle.name()) && phase.stable()) {
                candidacy.renamed(now);
            }
        }
        // What has got another name is not waited for under its old one.
        all().stream()
                .filter(each -> !configured(each))
                .forEach(each -> each.redefine(each.bundle().without(bundles::hasGroup)));
        return true;
    }

    void forgetRemoved() {
        all().removeIf(each -> !configured(each) && each.released());
    }

    /** As haresources has them now. */
    Bundles bundles() {
        return bundles;
    }

    /** A view that follows all changes. */
    Collection<Candidacy> all() {
        return byName.values();
    }

    Map<GroupName, Candidacy> byName() {
        return byName;
    }

    /** Under all names that are voted on. */
    Map<GroupName, Candidacy> byPart() {
        return bundles.byPart(byName);
    }

    /** By the name of a group, or by its own. */
    Optional<Candidacy> of(GroupName group) {
        return Optional.ofNullable(byName.get(bundles.nameOf(group)));
    }

    boolean configured(Candidacy candidacy) {
        return bundles.contains(candidacy.name());
    }

    /** This node's stance and vote for each name, as its heartbeats report them. */
    List<OwnershipReport.Word> words(Voter voter, Phase phase, boolean together) {
        List<OwnershipReport.Word> words = new ArrayList<>();
        Map<GroupName, Candidacy> byPart = byPart();
        for (GroupName group : voter.named(byPart)) {
            Optional<Candidacy> own = Optional.ofNullable(byPart.get(group));
            OwnershipReport.Word word =
                    new OwnershipReport.Word(
                            group,
                            own.map(it -> it.told(phase, together)).orElse(Stance.IDLE),
                            voter.vote(group),
                            own.flatMap(Candidacy::handing));
            if (!word.empty() && words.size() < OwnershipReport.WORDS_MAX) {
                words.add(word);
            }
        }
        return words;
    }

    /** Adds who owns each group, where it belongs, and why it stays here. */
    List<Status.GroupView> explained(Moment now, List<Status.GroupView> views) {
        Map<GroupName, UnaryOperator<Status.GroupView>> words = new LinkedHashMap<>();
        byName.forEach((name, each) -> words.put(name, each.explanation().annotation(now)));
        return views.stream()
                .map(
                        it ->
                                bundles.hasGroup(it.name())
                                        ? words.get(bundles.nameOf(it.name())).apply(it)
                                        : it)
                .toList();
    }
}
