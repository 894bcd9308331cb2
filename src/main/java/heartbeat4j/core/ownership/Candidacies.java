package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ConfigConsistency;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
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
import java.util.stream.Stream;

/** The {@link Candidacy} of each bundle in haresources, and of removed ones until they stop. */
final class Candidacies {
    private final Electorate electorate;
    private final ResourceTable resources;
    private final ConfigConsistency consistency;
    private final Outbox outbox;

    /** Keyed by bundle name, which is the name that nodes exchange. */
    private final Map<GroupName, Candidacy> byName = new LinkedHashMap<>();

    private Bundles bundles;
    private long revision = -1;

    Candidacies(Policy policy, Electorate electorate, RuleContext context) {
        this.electorate = electorate;
        this.resources = context.resources();
        this.consistency = context.consistency();
        this.outbox = context.outbox();
        this.bundles = new Bundles(policy, List.of());
    }

    /** Applies the current haresources; returns true if its lines may have changed. */
    boolean syncWithConfig(Moment now, Policy policy, Phase phase) {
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
        // A group that moved to another bundle is no longer tracked under the old name.
        all().stream()
                .filter(each -> !configured(each))
                .forEach(each -> each.redefine(each.bundle().without(bundles::hasGroup)));
        return true;
    }

    void forgetRemoved() {
        all().removeIf(each -> !configured(each) && each.released());
    }

    /** The bundles of the current haresources. */
    Bundles bundles() {
        return bundles;
    }

    /** A live view of all candidacies. */
    Collection<Candidacy> all() {
        return byName.values();
    }

    Map<GroupName, Candidacy> byName() {
        return byName;
    }

    /** The candidacies by part name, since each part is voted on. */
    Map<GroupName, Candidacy> byPart() {
        return bundles.byPart(byName);
    }

    /** Looks up a candidacy by group name or bundle name. */
    Optional<Candidacy> of(GroupName group) {
        return Optional.ofNullable(byName.get(bundles.nameOf(group)));
    }

    boolean configured(Candidacy candidacy) {
        return bundles.contains(candidacy.name());
    }

    /** The groups of the bundles that this node owns. */
    List<GroupName> ownedGroups() {
        return all().stream()
                .filter(it -> it.stance() == Stance.OWNING)
                .flatMap(it -> it.bundle().names().stream())
                .toList();
    }

    /** This node's stance and vote for each name, as its heartbeats report them. */
    List<OwnershipReport.Entry> entries(Moment now, Voter voter, Phase phase, boolean together) {
        List<OwnershipReport.Entry> entries = new ArrayList<>();
        Map<GroupName, Candidacy> byPart = byPart();
        for (GroupName group : voter.named(byPart)) {
            Optional<Candidacy> own = Optional.ofNullable(byPart.get(group));
            OwnershipReport.Entry entry =
                    new OwnershipReport.Entry(
                            group,
                            own.map(it -> it.reportedStance(phase, together)).orElse(Stance.IDLE),
                            voter.reportedVote(now, group),
                            own.flatMap(Candidacy::handover));
            if (!entry.empty() && entries.size() < OwnershipReport.ENTRIES_MAX) {
                entries.add(entry);
            }
        }
        return entries;
    }

    Map<GroupName, List<NodeName>> ownersByGroup(Moment now) {
        Map<GroupName, List<NodeName>> owners = new LinkedHashMap<>();
        for (Candidacy candidacy : byName.values()) {
            List<NodeName> nodes = electorate.owners(now, candidacy);
            candidacy
                    .bundle()
                    .groups()
                    .forEach(line -> owners.put(line.name(), owners(line, nodes)));
        }
        return owners;
    }

    /** A peer with another member list may own the line under a name that this node cannot read. */
    private List<NodeName> owners(Group line, List<NodeName> byName) {
        return electorate.memberChange().holdsStarts()
                ? Stream.concat(byName.stream(), consistency.runningUnderAnotherName(line).stream())
                        .distinct()
                        .toList()
                : byName;
    }

    /** Adds each group's owner, its target node and the reason to the status. */
    List<Status.GroupView> explained(Moment now, List<Status.GroupView> views) {
        Map<GroupName, List<NodeName>> owners = ownersByGroup(now);
        Map<GroupName, UnaryOperator<Status.GroupView>> entries = new LinkedHashMap<>();
        byName.forEach(
                (name, each) -> entries.put(name, each.explanation().annotation(now, owners)));
        return views.stream()
                .map(
                        it ->
                                bundles.hasGroup(it.name())
                                        ? entries.get(bundles.nameOf(it.name())).apply(it)
                                        : it)
                .toList();
    }
}
