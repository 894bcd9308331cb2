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
 * @param ready the sender takes groups: it has joined, is not shutting down and is no witness
 * @param quorate the sender has two-way contact with a majority; in a pair, false while it reaches
 *     neither the peer nor the tie-breaker
 * @param patience the vote timeout: this long after the last heartbeat that a voter received, the
 *     sender no longer relies on the vote and has had half of that time to stop its groups; only
 *     then is the vote free
 * @param words one entry for each group with anything to report
 * @param runs replaces the entries for peers that have the same group list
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
    /** Further entries are neither sent nor read. */
    public static final int WORDS_MAX = 1000;

    public OwnershipReport {
        heard = List.copyOf(heard);
        words = List.copyOf(words);
        check(patience.isPositive(), "vote timeout %s", patience);
        check(words.size() <= WORDS_MAX, "%d group entries", words.size());
    }

    /** A report with explicit entries. */
    public OwnershipReport(
            boolean ready, boolean quorate, Duration patience, List<Echo> heard, List<Word> words) {
        this(ready, quorate, patience, heard, words, Optional.empty(), Optional.empty());
    }

    /**
     * The run-length encoded entries for all groups of a list, in list order.
     *
     * @param list the checksum of the list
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

    /** The same {@link Word} for a number of consecutive groups. */
    public record Run(
            int groups, Stance stance, Optional<NodeName> vote, Optional<Handing> handing) {
        public Run {
            check(0 < groups && groups <= WORDS_MAX, "a run of %d groups", groups);
        }

        public Word of(GroupName group) {
            return new Word(group, stance, vote, handing);
        }
    }

    /** Acknowledges the newest heartbeat received from a generation of a node. */
    public record Echo(NodeName node, Generation generation, long beat) {}

    /**
     * The sender's stance and vote for one group.
     *
     * @param vote the node for which the sender votes; the vote stays until that node reports that
     *     it runs nothing of the group, or has been silent for its vote timeout
     * @param handing the node that should take the group that the sender releases
     */
    public record Word(
            GroupName group, Stance stance, Optional<NodeName> vote, Optional<Handing> handing) {
        public static Word nothing(GroupName group) {
            return new Word(group, Stance.IDLE, Optional.empty(), Optional.empty());
        }

        /** Whether there is nothing to report. */
        public boolean empty() {
            return stance == Stance.IDLE && vote.isEmpty() && handing.isEmpty();
        }
    }

    /**
     * A handover of the group to a node.
     *
     * @param moved an operator requested it: the group stays until its owner fails or the time
     *     expires
     * @param left the remaining time for which the group should stay; zero means indefinitely
     */
    public record Handing(NodeName to, boolean moved, Duration left) {}

    /** A node's state with respect to a group. */
    public enum Stance {
        /** The node neither runs nor requests the group. */
        IDLE,
        /** The node runs nothing of the group and requests votes. */
        ASKING,
        /** The node has the required votes; the group is running or starting. */
        OWNING,
        /** A previous daemon left the group running; the node requests votes. */
        FOUND,
        /** The node is stopping the group, or cannot stop it. */
        RELEASING,
        /** The node runs nothing of the group and recently failed to start it. */
        UNFIT;

        /** Whether resources of the group may be running on the node. */
        public boolean occupies() {
            return this == OWNING || this == FOUND || this == RELEASING;
        }

        /**
         * Whether voters keep their votes for the node, which includes while it stops the group.
         */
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

    /** A copy whose vote timeout is at least this long. */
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

    /** Drops the acknowledgements, which change with every heartbeat. */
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
