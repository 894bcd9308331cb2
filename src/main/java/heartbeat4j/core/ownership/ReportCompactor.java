package heartbeat4j.core.ownership;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.FileSums;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps heartbeats small by run-length encoding the ownership report. Nodes with the same
 * configuration derive the same group list, sorted so that groups which move alike are adjacent. A
 * checksum of the list is sent along, so that no node decodes the runs with a different list.
 */
public final class ReportCompactor {
    /** Shorter reports are not encoded: they fit into one frame and stay readable. */
    private static final int WORDS_MIN = 9;

    /** A cached report in both forms; nearly every heartbeat repeats the previous one. */
    private record Twins(List<OwnershipReport.Word> words, Optional<OwnershipReport.Runs> runs) {}

    private final Map<NodeName, Twins> last = new TreeMap<>();
    private final NodeName self;
    private List<GroupName> list;
    private String sum;

    public ReportCompactor(Policy policy) {
        self = policy.self();
        setPolicy(policy);
    }

    public void setPolicy(Policy changed) {
        Map<String, GroupName> sorted = new TreeMap<>();
        Bundle.of(changed, changed.groups())
                .forEach(it -> sorted.put(it.spread() + " " + it.name(), it.name()));
        list = List.copyOf(sorted.values());
        sum = FileSums.sum(list.toString());
        last.clear();
    }

    /** Encodes the report; use only if all peers have the same group list. */
    public Body.Status shorten(Body.Status beat) {
        List<OwnershipReport.Word> words =
                beat.voice().map(OwnershipReport::words).orElse(List.of());
        if (words.size() < WORDS_MIN || list.size() > OwnershipReport.WORDS_MAX) {
            return beat;
        }
        Twins twins =
                last.compute(
                        self,
                        (_, was) ->
                                was != null && was.words().equals(words)
                                        ? was
                                        : new Twins(words, runs(words)));
        return twins.runs()
                .map(runs -> beat.withVoice(beat.voice().orElseThrow().saying(runs)))
                .orElse(beat);
    }

    /** Absent if an entry refers to a group that is not in the list. */
    private Optional<OwnershipReport.Runs> runs(List<OwnershipReport.Word> words) {
        Map<GroupName, OwnershipReport.Word> unsaid = new LinkedHashMap<>();
        words.forEach(word -> unsaid.put(word.group(), word));
        List<OwnershipReport.Run> runs = new ArrayList<>();
        for (GroupName group : list) {
            OwnershipReport.Word word =
                    Objects.requireNonNullElse(
                            unsaid.remove(group), OwnershipReport.Word.nothing(group));
            boolean goesOn = !runs.isEmpty() && runs.getLast().of(group).equals(word);
            int before = goesOn ? runs.removeLast().groups() : 0;
            runs.add(
                    new OwnershipReport.Run(
                            before + 1, word.stance(), word.vote(), word.handing()));
        }
        return unsaid.isEmpty()
                ? Optional.of(new OwnershipReport.Runs(sum, runs))
                : Optional.empty();
    }

    /**
     * Decodes the report. One that uses another list is left as it is: its sender will notice the
     * mismatch and send full reports.
     */
    public Message writeOut(Message message) {
        if (!(message.body() instanceof Body.Status beat)) {
            return message;
        }
        Optional<OwnershipReport.Runs> runs =
                beat.voice()
                        .flatMap(OwnershipReport::runs)
                        .filter(it -> it.list().equals(sum) && it.groups() == list.size());
        if (runs.isEmpty()) {
            return message;
        }
        Twins twins =
                last.compute(
                        message.header().source(),
                        (_, was) ->
                                was != null && was.runs().equals(runs)
                                        ? was
                                        : new Twins(words(runs.get()), runs));
        return new Message(
                message.header(),
                beat.withVoice(beat.voice().orElseThrow().saying(twins.words())),
                message.extra());
    }

    private List<OwnershipReport.Word> words(OwnershipReport.Runs runs) {
        List<OwnershipReport.Word> words = new ArrayList<>();
        for (OwnershipReport.Run run : runs.all()) {
            list.subList(words.size(), words.size() + run.groups())
                    .forEach(group -> words.add(run.of(group)));
        }
        words.removeIf(OwnershipReport.Word::empty);
        return List.copyOf(words);
    }
}
