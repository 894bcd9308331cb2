/*
 * The register of register.pml when an operator replaces the record without a majority. The rules
 * are those of src/site/markdown/developers/replication-protocol.md.
 *
 * Copies 0 to 2 are the first voters. At any time, copy 0 stores a forced value, whose only voter
 * it is, with the first ballot of the next epoch. The other copies never stop, so they may choose
 * values of the former epoch at any time. Every other ballot has a proposer, as in register.pml.
 *
 *   -DBEFORE=...   the number of attempts in the first epoch
 *   -DAFTER=...    the number of attempts in the epoch of the forced value
 *   -DAGAIN=...    copy 1 stores a forced value too, and this many attempts follow
 *   -DWITHOUT=...  removes one rule, which must produce a counterexample
 */

#define C8_LATER_EPOCH 1
#define C9_WAIT        2

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

/* Sets of copies and sets of ballots are bit masks. */
#define BIT(n)      (1 << (n))
#define HAS(set, n) (((set) >> (n)) & 1)
#define SIZE(set)   (HAS(set, 0) + HAS(set, 1) + HAS(set, 2))
#define ALL         7

#define NONE    0
#define INITIAL 1
#define FIRST   (INITIAL + BEFORE + 1)   /* the ballots of the forced values */
#define SECOND  (FIRST + AFTER + 1)
#ifdef AGAIN
#define LAST    (SECOND + AGAIN)
#else
#define LAST    (SECOND - 1)
#endif
#if LAST > 7
#error a set of ballots must fit into a byte
#endif

/* The ballot with which the epoch of a ballot begins, and the epoch that a proposer sees in it. */
#define ORIGIN(b) (b >= SECOND -> SECOND : (b >= FIRST -> FIRST : INITIAL))
#define EPOCH(b)  (b >= SECOND && !RULE(C8_LATER_EPOCH) -> FIRST : ORIGIN(b))

byte promised[3];
byte accepted[3];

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
bool overwritten;           /* a chosen value does not descend from the forced one below it */
bool forked;                /* the chosen values of one epoch are no chain */

#define MAJORITY(set, of) (2 * SIZE((set) & (of)) > SIZE(of))
#define QUORUM(set, b)    (MAJORITY(set, voters[b]) && (former[b] == 0 || MAJORITY(set, former[b])))
#define PREPARED(b) \
    (voters[b] == 0 && base[b] != NONE && QUORUM(answers[b], base[b]) && \
     (EPOCH(base[b]) == EPOCH(b) || !RULE(C9_WAIT)))

byte i;    /* loop counter, 0 between steps */

inline prepare(c, b) {
    promised[c] = b;
    answers[b] = answers[b] | BIT(c);
    base[b] = (accepted[c] > base[b] -> accepted[c] : base[b])
}

inline send(b, new_voters, new_former) {
    voters[b] = new_voters;
    former[b] = new_former;
    ancestors[b] = ancestors[base[b]] | BIT(b);
    answers[b] = 0;
    base[b] = NONE
}

inline choose(b) {
    chosen = chosen | BIT(b);
    acceptors[b] = 0;
    overwritten = !HAS(ancestors[b], ORIGIN(b));
    assert(!overwritten);
    for (i : INITIAL .. LAST) {
        forked = forked || (HAS(chosen, i) && ORIGIN(i) == ORIGIN(b) &&
                            !HAS(ancestors[b], i) && !HAS(ancestors[i], b))
    }
    i = 0;
    assert(!forked)
}

inline accept(c, b) {
    promised[c] = b;
    accepted[c] = b;
    if
    :: !HAS(chosen, b) ->
        acceptors[b] = acceptors[b] | BIT(c);
        if
        :: QUORUM(acceptors[b], b) -> choose(b)
        :: else
        fi
    :: else
    fi
}

/* A member learns of an epoch only from a copy that has stored its forced value. */
#define MAY_PREPARE(c) (HAS(chosen, ORIGIN(self)) && voters[self] == 0 && promised[c] < self)
#define MAY_ACCEPT(c)  (voters[self] != 0 && accepted[c] != self && promised[c] <= self)
#define MAY_CHANGE(to) (PREPARED(self) && former[base[self]] == 0 && voters[base[self]] != (to))

proctype ballot(byte self) {
end:
    do
    :: d_step { MAY_PREPARE(0) -> prepare(0, self) }
    :: d_step { MAY_PREPARE(1) -> prepare(1, self) }
    :: d_step { MAY_PREPARE(2) -> prepare(2, self) }
    :: d_step { PREPARED(self) -> send(self, voters[base[self]], former[base[self]]) }
    :: d_step { MAY_CHANGE(ALL) -> send(self, ALL, voters[base[self]]) }
    :: d_step { /* Only one of the other members has returned. */
        MAY_CHANGE(3) && SIZE(voters[base[self]]) == 1 -> send(self, 3, voters[base[self]])
    }
    :: d_step {
        PREPARED(self) && former[base[self]] != 0 && HAS(chosen, base[self]) ->
        send(self, voters[base[self]], 0)
    }
    :: d_step { MAY_ACCEPT(0) -> accept(0, self) }
    :: d_step { MAY_ACCEPT(1) -> accept(1, self) }
    :: d_step { MAY_ACCEPT(2) -> accept(2, self) }
    od
}

proctype force(byte self; byte copy) {
end:
    d_step {
        promised[copy] < self ->
        voters[self] = BIT(copy);
        ancestors[self] = BIT(self);
        accept(copy, self)
    }
}

init {
    atomic {
        for (i : 0 .. 2) {
            promised[i] = INITIAL;
            accepted[i] = INITIAL
        }
        voters[INITIAL] = ALL;
        ancestors[INITIAL] = BIT(INITIAL);
        chosen = BIT(INITIAL);
        for (i : INITIAL + 1 .. LAST) {
            if
            :: i == FIRST -> run force(i, 0)
            :: i == SECOND -> run force(i, 1)
            :: else -> run ballot(i)
            fi
        }
        i = 0
    }
}
