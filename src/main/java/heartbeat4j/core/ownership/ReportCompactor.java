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
 * Keeps heartbeats small however many groups there are. Nodes whose files say the same have the
 * same list of groups, in which those that go the same way stand side by side: they say once what
 * holds for each run of them. A sum over the list goes with it, so that nobody reads it by another.
 */
public final class ReportCompactor {
    /** Fewer words are written out: they fit into one frame, and people can read them. */
    private static final int WORDS_MIN = 9;

    /** The same in both forms; nearly every heartbeat says what the one before has said. */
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

    /** For nodes that all have our list. */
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

    /** Absent when a word is about a group that is not in the list. */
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

    /** What goes by another list stays as it is: its sender will hear of ours, and write it out. */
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
