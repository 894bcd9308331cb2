/*
 * The register that stores the replication record, with overlapping attempts to change it. The
 * rules are those of src/site/markdown/developers/replication-protocol.md, which also explains the
 * abstractions.
 *
 * Each ballot has a proposer of its own. Its messages reach each copy at any time, any number of
 * times, or never. Copies 0 to 2 are the first voters; copy 3 is blank and may replace copy 2.
 *
 *   -DBALLOTS=...  the number of attempts
 *   -DWIPE         copy 3 is what member 2 has after it has lost its disk; otherwise it belongs to
 *                  a new member, and copy 2 continues to answer
 *   -DWITHOUT=...  removes one rule, which must produce a counterexample
 */

#define C1_PROMISE    1
#define C2_DURABLE    2
#define C3_HIGHEST    3
#define C4_IDENTIFIER 4
#define C5_ROUND_2    5

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

/* Sets of copies and sets of ballots are bit masks. */
#define BIT(n)      (1 << (n))
#define HAS(set, n) (((set) >> (n)) & 1)
#define SIZE(set)   (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3))

#define OLD_VOTERS 7     /* copies 0, 1 and 2 */
#define NEW_VOTERS 11    /* copies 0, 1 and 3 */

#define BLANK   0
#define INITIAL 1
#define LAST    (INITIAL + BALLOTS)

byte promised[4];
byte accepted[4];

#ifdef WIPE
bool wiped;
#define EXISTS(c) (c != (wiped -> 2 : 3))
#else
#define EXISTS(c) true
#endif

/* Round 1 of each ballot. */
byte answers[LAST + 1];
byte base[LAST + 1];        /* the highest accepted ballot among the answers */

/* Round 2 of each ballot. Every ballot writes a value of its own. */
byte voters[LAST + 1];      /* empty until the value is sent */
byte former[LAST + 1];
byte acceptors[LAST + 1];   /* emptied once the value is chosen */

/* What an observer of all messages knows. */
byte ancestors[LAST + 1];   /* with the ballot itself */
byte chosen;
byte overtaken;             /* the ballots that were sent after a higher one was chosen */
bool forked;

#define COUNTED(set)       (RULE(C4_IDENTIFIER) || (set) < BIT(2) -> (set) : (set) | BIT(2) | BIT(3))
#define MAJORITY(set, of)  (2 * SIZE(COUNTED(set) & (of)) > SIZE(of))
#define QUORUM(set, b, joint) \
    (MAJORITY(set, voters[b]) && (former[b] == 0 || !(joint) || MAJORITY(set, former[b])))
#define PREPARED(b) (voters[b] == 0 && base[b] != BLANK && QUORUM(answers[b], base[b], true))

byte i;    /* loop counter, 0 between steps */

inline prepare(c, b) {
    promised[c] = b;
    answers[b] = answers[b] | BIT(c);
    if
    :: accepted[c] > base[b] || (!RULE(C3_HIGHEST) && accepted[c] != BLANK) -> base[b] = accepted[c]
    :: else
    fi
}

inline send(b, new_voters, new_former) {
    voters[b] = new_voters;
    former[b] = new_former;
    ancestors[b] = ancestors[base[b]] | BIT(b);
    overtaken = overtaken | (chosen > BIT(b) -> BIT(b) : 0);
    answers[b] = 0;
    base[b] = BLANK
}

inline choose(b) {
    chosen = chosen | BIT(b);
    acceptors[b] = 0;
    forked = HAS(overtaken, b);
    for (i : INITIAL .. LAST) {
        forked = forked || (HAS(chosen, i) && !HAS(ancestors[b], i) && !HAS(ancestors[i], b))
    }
    i = 0;
    assert(!forked)
}

inline acknowledge(c, b) {
    if
    :: !HAS(chosen, b) ->
        acceptors[b] = acceptors[b] | BIT(c);
        if
        :: QUORUM(acceptors[b], b, RULE(C5_ROUND_2)) -> choose(b)
        :: else
        fi
    :: else
    fi
}

/* A repeated request for the ballot that a copy already has would change nothing. */
#define MAY_PREPARE(c) (EXISTS(c) && voters[self] == 0 && promised[c] < self)
#define MAY_ACCEPT(c) \
    (EXISTS(c) && voters[self] != 0 && accepted[c] != self && (promised[c] <= self || !RULE(C1_PROMISE)))

inline accept(c, b) {
    promised[c] = (promised[c] > b -> promised[c] : b);
    accepted[c] = b;
    acknowledge(c, b)
}

proctype ballot(byte self) {
end:
    do
    :: d_step { MAY_PREPARE(0) -> prepare(0, self) }
    :: d_step { MAY_PREPARE(1) -> prepare(1, self) }
    :: d_step { MAY_PREPARE(2) -> prepare(2, self) }
    :: d_step { MAY_PREPARE(3) -> prepare(3, self) }
    :: d_step { PREPARED(self) -> send(self, voters[base[self]], former[base[self]]) }
    :: d_step { /* It begins a change of the voters. */
        PREPARED(self) && former[base[self]] == 0 ->
        send(self, OLD_VOTERS + NEW_VOTERS - voters[base[self]], voters[base[self]])
    }
    :: d_step { /* It ends that change. It may know of any chosen ballot, even from a late report. */
        PREPARED(self) && former[base[self]] != 0 && HAS(chosen, base[self]) ->
        send(self, voters[base[self]], 0)
    }
    :: d_step { MAY_ACCEPT(0) -> accept(0, self) }
    :: d_step { MAY_ACCEPT(1) -> accept(1, self) }
    :: d_step { MAY_ACCEPT(2) -> accept(2, self) }
    :: d_step { MAY_ACCEPT(3) -> accept(3, self) }
#if !RULE(C2_DURABLE)
    :: d_step { MAY_ACCEPT(0) -> acknowledge(0, self) }   /* It loses power before the write. */
#endif
#ifdef WIPE
    :: d_step { wiped = true; promised[2] = BLANK; accepted[2] = BLANK }
#endif
    od
}

init {
    atomic {
        for (i : 0 .. 2) {
            promised[i] = INITIAL;
            accepted[i] = INITIAL
        }
        voters[INITIAL] = OLD_VOTERS;
        ancestors[INITIAL] = BIT(INITIAL);
        chosen = BIT(INITIAL);
        for (i : INITIAL + 1 .. LAST) {
            run ballot(i)
        }
        i = 0
    }
}
