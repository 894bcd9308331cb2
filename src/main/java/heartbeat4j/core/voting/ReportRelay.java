package heartbeat4j.core.voting;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ConfigConsistency;
import heartbeat4j.core.message.Connectivity;
import heartbeat4j.core.message.Connectivity.Holder;
import heartbeat4j.core.message.Connectivity.Report;
import heartbeat4j.core.resource.GroupName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Passes on what a peer may run to the nodes that do not receive its heartbeats. Any two majorities
 * share a node, so two nodes that both have quorum always have a peer in common.
 *
 * <p>With fencing, silence frees nothing, and a node that somebody still receives is not fenced:
 * only its relayed report can say that it has stopped a group. And while haresources differs, a
 * vote for a group name does not protect the resources that another node runs under another name.
 */
public final class ReportRelay {
    private final Electorate electorate;
    private final ConfigConsistency consistency;
    private String haresources;

    /** Since a reload, or since a holder was known, no majority has accounted for absent peers. */
    private boolean unverified;

    /** The first heartbeat with the present haresources. */
    private long reloadedFrom;

    ReportRelay(Electorate electorate, ConfigConsistency consistency) {
        this.electorate = electorate;
        this.consistency = consistency;
        this.haresources = consistency.haresources();
    }

    /** Applies the reports in a peer's newest heartbeat; returns the groups that they change. */
    public List<GroupName> receive(PeerOwnershipState sender) {
        List<GroupName> changed = new ArrayList<>();
        if (sender.informed()) {
            for (Report report :
                    sender.connectivity().map(Connectivity::relayed).orElse(List.of())) {
                electorate
                        .member(report.node())
                        .ifPresent(
                                it ->
                                        changed.addAll(
                                                it.relayed(sender.peer().lastStatus(), report)));
            }
        }
        return changed;
    }

    /** The reports that some peer lacks. */
    List<Report> reports() {
        List<Report> reports = new ArrayList<>();
        for (PeerOwnershipState member : electorate.members()) {
            if (member.fenceable()
                    && electorate.any(each -> each != member && each.misses(member.name()))
                    && (member.present() || electorate.reachableElsewhere(member))) {
                member.report().ifPresent(reports::add);
            }
        }
        return reports;
    }

    /** The peers that may run resources by another haresources than some other peer has. */
    List<Holder> holders(Moment now) {
        List<Holder> holders = new ArrayList<>();
        for (PeerOwnershipState member : electorate.members()) {
            if (electorate.any(
                            each ->
                                    each != member
                                            && each.informed()
                                            && member.holdsByOtherFile(each.haresources()))
                    && !member.gone(now)) {
                holders.add(new Holder(member.name(), member.haresources()));
            }
        }
        return holders;
    }

    /** Comes after the fencing rules: until then, a peer that has just died counts as gone. */
    public void settle(Moment now) {
        if (!haresources.equals(consistency.haresources())) {
            haresources = consistency.haresources();
            reloadedFrom = electorate.nextBeat();
            unverified = true;
        }
        unverified =
                electorate.any(each -> holdsByOtherFile(now, each))
                        || (unverified && !holderListsComplete(now));
    }

    private boolean holderListsComplete(Moment now) {
        return !electorate.majority().decides()
                || !electorate.any(each -> !each.informed())
                || (electorate.quorate(now)
                        && !electorate.any(each -> each.informed() && !listsAll(now, each)));
    }

    /**
     * A peer lists holders only once it knows this node's file. After a restart it cannot list an
     * owner that still relies on its previous generation's vote.
     */
    private boolean listsAll(Moment now, PeerOwnershipState peer) {
        return peer.acknowledged() >= reloadedFrom
                && peer.reportsFor(now, electorate.longestVoteTimeout());
    }

    /**
     * A node that may run any resource under another group name and cannot be asked; nothing new
     * starts here meanwhile. With a peer that can be asked, {@link ConfigConsistency} compares each
     * resource.
     */
    public Optional<NodeName> unreachableHolder(Moment now) {
        for (PeerOwnershipState member : electorate.members()) {
            if (member.unreported(now) || (unverified && holdsByOtherFile(now, member))) {
                return Optional.of(member.name());
            }
        }
        return unverified
                ? electorate.members().stream()
                        .filter(each -> !each.informed())
                        .map(PeerOwnershipState::name)
                        .findFirst()
                : Optional.empty();
    }

    private boolean holdsByOtherFile(Moment now, PeerOwnershipState member) {
        return !member.informed()
                && ((member.holdsByOtherFile(haresources) && !member.gone(now))
                        || electorate.any(each -> listsAsHolder(each, member.name())));
    }

    private boolean listsAsHolder(PeerOwnershipState sender, NodeName node) {
        return sender.informed()
                && sender.connectivity().map(Connectivity::holders).orElse(List.of()).stream()
                        .anyMatch(
                                it ->
                                        it.node().equals(node)
                                                && !it.haresources().equals(haresources));
    }
}
