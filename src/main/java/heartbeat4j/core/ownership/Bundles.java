package heartbeat4j.core.ownership;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Handing;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.ResourceIdentity;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The bundles of one haresources file. Lines that share a resource, directly or through other
 * lines, are merged into one bundle, so that the resource has one owner. Heartbeats and votes keep
 * the name of every part, because a peer with another file or release may own the parts separately.
 */
final class Bundles {
    /** A peer's stance on a merged bundle is the first of these that it reports for any part. */
    private static final List<Stance> PRECEDENCE =
            List.of(
                    Stance.OWNING,
                    Stance.FOUND,
                    Stance.RELEASING,
                    Stance.ASKING,
                    Stance.UNFIT,
                    Stance.IDLE);

    private final Map<GroupName, Bundle> byName = new LinkedHashMap<>();
    private final Map<GroupName, GroupName> byGroup = new LinkedHashMap<>();
    private final Map<GroupName, GroupName> byPart = new LinkedHashMap<>();
    private final List<Bundle> merged;

    Bundles(Policy policy, List<Group> lines) {
        List<Bundle> parts = Bundle.of(policy, lines);
        // Heartbeat 3 takes its local resources whatever this node holds.
        boolean separate = policy.moves() == GroupMoves.AS_HEARTBEAT && policy.pair();
        for (Bundle bundle : separate ? parts : merge(parts)) {
            byName.put(bundle.name(), bundle);
            bundle.names().forEach(group -> byGroup.put(group, bundle.name()));
            bundle.parts().forEach(part -> byPart.put(part, bundle.name()));
        }
        merged = all().stream().filter(bundle -> bundle.parts().size() > 1).toList();
    }

    /** The connected components of the graph whose edges are shared resources. */
    private static List<Bundle> merge(List<Bundle> parts) {
        Map<String, List<Bundle>> users = new TreeMap<>();
        for (Bundle part : parts) {
            keys(part).forEach(key -> users.computeIfAbsent(key, _ -> new ArrayList<>()).add(part));
        }
        Set<GroupName> seen = new LinkedHashSet<>();
        List<Bundle> bundles = new ArrayList<>();
        for (Bundle first : parts) {
            if (!seen.add(first.name())) {
                continue;
            }
            List<Bundle> component = new ArrayList<>(List.of(first));
            for (int i = 0; i < component.size(); i++) {
                keys(component.get(i)).stream()
                        .map(users::remove)
                        .filter(Objects::nonNull)
                        .flatMap(List::stream)
                        .filter(other -> seen.add(other.name()))
                        .forEach(component::add);
            }
            bundles.add(Bundle.merge(component));
        }
        return bundles;
    }

    private static List<String> keys(Bundle part) {
        return part.groups().stream()
                .flatMap(line -> ResourceIdentity.exclusiveKeys(line).stream())
                .toList();
    }

    Collection<Bundle> all() {
        return byName.values();
    }

    boolean contains(GroupName bundle) {
        return byName.containsKey(bundle);
    }

    boolean hasGroup(GroupName group) {
        return byGroup.containsKey(group);
    }

    boolean isMerged(GroupName part) {
        return byPart.containsKey(part) && !contains(part);
    }

    /** The name of the bundle with this group or part; an unknown name is returned unchanged. */
    GroupName nameOf(GroupName name) {
        return byGroup.getOrDefault(name, byPart.getOrDefault(name, name));
    }

    /** The groups in the bundles with these names. */
    List<GroupName> groupsOf(List<GroupName> names) {
        return names.stream()
                .map(byName::get)
                .filter(Objects::nonNull)
                .flatMap(bundle -> bundle.names().stream())
                .toList();
    }

    /** The groups of the bundles whose reported stance matches the predicate. */
    List<GroupName> groupsOf(List<OwnershipReport.Word> words, Predicate<Stance> stance) {
        return groupsOf(
                words.stream()
                        .filter(it -> stance.test(it.stance()))
                        .map(OwnershipReport.Word::group)
                        .toList());
    }

    /** The candidacies by part name, since each part is voted on. */
    Map<GroupName, Candidacy> byPart(Map<GroupName, Candidacy> candidacies) {
        if (merged.isEmpty()) {
            return candidacies;
        }
        Map<GroupName, Candidacy> all = new LinkedHashMap<>(candidacies);
        byPart.forEach((part, bundle) -> all.put(part, candidacies.get(bundle)));
        return all;
    }

    /** Summarizes a peer's reports on the parts of each merged bundle under the bundle's name. */
    OwnershipReport summarize(OwnershipReport voice) {
        if (merged.isEmpty()) {
            return voice;
        }
        Map<GroupName, OwnershipReport.Word> words = index(voice);
        for (Bundle bundle : merged) {
            List<OwnershipReport.Word> parts = reports(bundle, words);
            if (!parts.isEmpty()) {
                words.put(bundle.name(), summary(bundle.name(), parts));
            }
        }
        return voice.saying(words.values().stream().limit(OwnershipReport.WORDS_MAX).toList());
    }

    private static OwnershipReport.Word summary(GroupName name, List<OwnershipReport.Word> parts) {
        List<NodeName> votes = parts.stream().flatMap(it -> it.vote().stream()).distinct().toList();
        // A part without a vote is no objection: a reload may just have added it.
        boolean agreed = votes.size() == 1 && parts.getFirst().group().equals(name);
        return new OwnershipReport.Word(
                name,
                parts.stream()
                        .map(OwnershipReport.Word::stance)
                        .min(Comparator.comparingInt(PRECEDENCE::indexOf))
                        .orElseThrow(),
                agreed ? parts.getFirst().vote() : Optional.empty(),
                handing(parts));
    }

    /**
     * An automatic move takes precedence: the other parts may only have been requested to follow.
     */
    private static Optional<Handing> handing(List<OwnershipReport.Word> parts) {
        return parts.stream()
                .flatMap(it -> it.handing().stream())
                .min(Comparator.comparing(Handing::moved));
    }

    /** The parts that a peer omits from a handover to this node, each mapped to that handover. */
    Map<GroupName, Handing> leftBehind(OwnershipReport voice, NodeName self) {
        Map<GroupName, Handing> missing = new TreeMap<>();
        if (merged.isEmpty()) {
            return missing;
        }
        Map<GroupName, OwnershipReport.Word> words = index(voice);
        for (Bundle bundle : merged) {
            List<OwnershipReport.Word> parts = reports(bundle, words);
            Optional<Handing> handing = handing(parts).filter(it -> it.to().equals(self));
            for (OwnershipReport.Word part : parts) {
                if (handing.isPresent() && part.handing().isEmpty()) {
                    missing.put(part.group(), handing.get());
                }
            }
        }
        return missing;
    }

    private static Map<GroupName, OwnershipReport.Word> index(OwnershipReport voice) {
        Map<GroupName, OwnershipReport.Word> words = new LinkedHashMap<>();
        voice.words().forEach(word -> words.putIfAbsent(word.group(), word));
        return words;
    }

    private static List<OwnershipReport.Word> reports(
            Bundle bundle, Map<GroupName, OwnershipReport.Word> words) {
        return bundle.parts().stream().map(words::get).filter(Objects::nonNull).toList();
    }
}
