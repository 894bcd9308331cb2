package heartbeat4j.core.ownership;

import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.resource.GroupName;

import java.util.List;
import java.util.function.Predicate;

/**
 * The ownership report that a peer which knows only local and foreign resources would send if it
 * spoke this protocol.
 *
 * @param informed it has told this life of ours how it stands
 * @param ready it would take what is offered to it
 * @param left it has stopped everything, and will take nothing in its present life
 * @param words one for each side; none while it may run anything
 * @param mayStart groups that it cannot have taken unheard of; this node starts no others
 */
public record LegacyPeerReport(
        boolean informed,
        boolean ready,
        boolean left,
        List<OwnershipReport.Word> words,
        Predicate<GroupName> mayStart) {
    public LegacyPeerReport {
        words = List.copyOf(words);
    }
}
