package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Voice.Stance;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Decides which node yields when two find that both own a group. */
final class DualOwnership {

    /** This node gives the group up to that one; the reason is a sentence. */
    record Loss(NodeName to, String because) {}

    private final Electorate electorate;
    private final SortedSet<NodeName> declaredDead = new TreeSet<>();

    DualOwnership(Electorate electorate) {
        this.electorate = electorate;
    }

    /** Remembers a peer's death until it is back and shares no group with this node. */
    void settle(Moment now, Collection<Candidacy> candidacies) {
        for (PeerVoice member : electorate.members()) {
            if (member.peer().dead()) {
                declaredDead.add(member.name());
            } else if (declaredDead.contains(member.name())
                    && member.informed()
                    && candidacies.stream()
                            .noneMatch(
                                    it -> it.stance() == Stance.OWNING && owns(now, member, it))) {
                declaredDead.remove(member.name());
            }
        }
    }

    List<NodeName> declaredDead() {
        return List.copyOf(declaredDead);
    }

    /** Present when this node, an owner of the group, has to give it up. */
    Optional<Loss> loss(Moment now, Candidacy candidacy) {
        for (PeerVoice member : electorate.members()) {
            Optional<String> because =
                    owns(now, member, candidacy) ? wins(now, member, candidacy) : Optional.empty();
            if (because.isPresent()) {
                return Optional.of(new Loss(member.name(), member.name() + " " + because.get()));
            }
        }
        return Optional.empty();
    }

    private static boolean owns(Moment now, PeerVoice member, Candidacy candidacy) {
        return member.stance(now, candidacy.name()) == Stance.OWNING;
    }

    private Optional<String> wins(Moment now, PeerVoice other, Candidacy candidacy) {
        boolean missedHere = declaredDead.contains(other.name());
        boolean missedThere =
                other.connectivity()
                        .map(it -> it.declaredDead().contains(electorate.self()))
                        .orElse(missedHere);
        // A paused VM sees no gap, as its clock stopped too. The other node has the newer data.
        if (missedThere && !missedHere && other.informed()) {
            return Optional.of(
                    "declared this node dead and took over; this node was paused, or its"
                            + " heartbeats were lost");
        }
        if (electorate.majority().decides()) {
            // Only one of them has its votes renewed.
            return Optional.empty();
        }
        if ((missedThere || !missedHere) && electorate.preferred(now, other.name(), candidacy)) {
            return Optional.of("owns it too and is preferred");
        }
        return other.deaf(now)
                ? Optional.of("does not hear us and has taken it")
                : Optional.empty();
    }
}
