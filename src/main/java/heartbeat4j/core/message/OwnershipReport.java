package heartbeat4j.core.message;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Generation;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.resource.GroupName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a heartbeat reports about ownership: the sender's claim and vote for every group, and the
 * peer heartbeats that it has received.
 *
 * @param ready it takes groups: joined, not leaving, no witness
 * @param quorate a majority hears it and is heard by it; in a pair, false while it misses both the
 *     peer and the tie-breaker
 * @param patience so long after the last heartbeat that a voter has heard of it, it relies on no
 *     vote any more and has had half of that time to stop its groups; only then the vote is free
 * @param words one for each group of which there is anything to say
 * @param runs in place of the words, on the way to nodes that have the same list of groups
 * @param connectivity absent from earlier releases
 */
public record OwnershipReport(
        boolean ready,
        boolean quorate,
        Duration patience,
        List<Echo> heard,
        List<Word> words,
        Optional<Runs> runs,
        Optional<Connectivity> connectivity) {
    /** On reaching it the rest is left unsaid, and unread. */
    public static final int WORDS_MAX = 1000;

    public OwnershipReport {
        heard = List.copyOf(heard);
        words = List.copyOf(words);
        check(patience.isPositive(), "patience %s", patience);
        check(words.size() <= WORDS_MAX, "%d words", words.size());
    }

    /** With its words written out. */
    public OwnershipReport(
            boolean ready, boolean quorate, Duration patience, List<Echo> heard, List<Word> words) {
        this(ready, quorate, patience, heard, words, Optional.empty(), Optional.empty());
    }

    /**
     * A word for each group of a list, in its order.
     *
     * @param list the sum over it
     */
    public record Runs(String list, List<Run> all) {
        public Runs {
            all = List.copyOf(all);
            check(all.size() <= WORDS_MAX, "%d runs", all.size());
        }

        public int groups() {
            return all.stream().mapToInt(Run::groups).sum();
        }
    }

    /** The same {@link Word} for so many groups in a row. */
    public record Run(
            int groups, Stance stance, Optional<NodeName> vote, Optional<Handing> handing) {
        public Run {
            check(0 < groups && groups <= WORDS_MAX, "a run of %d groups", groups);
        }

        public Word of(GroupName group) {
            return new Word(group, stance, vote, handing);
        }
    }

    /** The newest heartbeat of that life of that node. */
    public record Echo(NodeName node, Generation generation, long beat) {}

    /**
     * How the sender stands to one group.
     *
     * @param vote the node for which the sender votes: nobody else gets its vote before that node
     *     has said that it runs nothing of the group, or has been silent for its {@code patience}
     * @param handing who should take what the sender gives up
     */
    public record Word(
            GroupName group, Stance stance, Optional<NodeName> vote, Optional<Handing> handing) {
        public static Word nothing(GroupName group) {
            return new Word(group, Stance.IDLE, Optional.empty(), Optional.empty());
        }

        /** There is nothing to say. */
        public boolean empty() {
            return stance == Stance.IDLE && vote.isEmpty() && handing.isEmpty();
        }
    }

    /**
     * The group goes to that node.
     *
     * @param moved an operator wants it there: it stays until its owner fails, or until that time
     * @param left of the time for which it should stay; zero means for ever
     */
    public record Handing(NodeName to, boolean moved, Duration left) {}

    /** How a node stands to a group. */
    public enum Stance {
        /** Runs nothing of it and does not ask for it. */
        IDLE,
        /** Runs nothing of it and asks for the votes. */
        ASKING,
        /** Has the votes of a majority; it runs, or is being started. */
        OWNING,
        /** A former daemon left it running here; asks for the votes. */
        FOUND,
        /** Stops it, or cannot stop it. */
        RELEASING,
        /** Runs nothing of it, and could not start it lately. */
        UNFIT;

        /** Something of the group may be running there. */
        public boolean occupies() {
            return this == OWNING || this == FOUND || this == RELEASING;
        }

        /** Votes are kept for it, also while it still has to stop the group. */
        public boolean inTheRace() {
            return this == ASKING || occupies();
        }
    }

    public Optional<Word> word(GroupName group) {
        return words.stream().filter(word -> word.group().equals(group)).findFirst();
    }

    public Optional<Echo> echo(NodeName node) {
        return heard.stream().filter(echo -> echo.node().equals(node)).findFirst();
    }

    /** The same from a node that is waited for so long at least. */
    OwnershipReport silentFor(Duration silence) {
        return new OwnershipReport(
                ready,
                quorate,
                Durations.longer(silence, patience),
                heard,
                words,
                runs,
                connectivity);
    }

    public OwnershipReport saying(Runs inShort) {
        return new OwnershipReport(
                ready, quorate, patience, heard, List.of(), Optional.of(inShort), connectivity);
    }

    public OwnershipReport saying(List<Word> writtenOut) {
        return new OwnershipReport(
                ready, quorate, patience, heard, writtenOut, Optional.empty(), connectivity);
    }

    public OwnershipReport with(Connectivity links) {
        return new OwnershipReport(
                ready, quorate, patience, heard, words, runs, Optional.of(links));
    }

    /** The echo of others' heartbeats changes all the time and is no news. */
    OwnershipReport withoutEcho() {
        return new OwnershipReport(
                ready,
                quorate,
                patience,
                List.of(),
                words,
                runs,
                connectivity.map(Connectivity::urgent));
    }
}
