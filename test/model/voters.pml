/*
 * The register of register.pml through any number of ballots and changes of the voters. The ballots
 * follow each other without overlapping; src/site/markdown/developers/replication-protocol.md
 * explains what that leaves out.
 *
 * Copies 0 to 2 are the first voters, and the others are blank.
 *
 *   -DSETS=2       the voters are copies 0, 1, 2 or copies 0, 1, 3
 *   -DSETS=3       or copies 0, 3, 4, so that two members are replaced in a row
 *   -DSETS=4       or copies 0 to 3, so that a member is added or removed
 *   -DWITHOUT=...  removes one rule, which must produce a counterexample
 */

#define C5_ROUND_1    1
#define C6_ONE_CHANGE 2
#define C7_CHOSEN     3

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

/* Sets of copies are bit masks. */
#define BIT(n)      (1 << (n))
#define HAS(set, n) (((set) >> (n)) & 1)
#define SIZE(set)   (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3) + HAS(set, 4))
#define COPIES      (SETS == 2 -> 4 : 5)
#define ALL         (BIT(COPIES) - 1)

#define FIRST_VOTERS 7
#define ONE_REPLACED 11
#define TWO_REPLACED 25
#define ONE_ADDED    15

/* The value of each copy, followed by that of the newest ballot. */
#define NEWEST 5
byte voters[NEWEST + 1];    /* empty in a blank copy, and in one whose value is unusable */
byte former[NEWEST + 1];
bool chosen[NEWEST + 1];
bool descends[NEWEST + 1];  /* from the value that was chosen last */

byte not_newer[NEWEST];     /* the copies whose accepted ballot is at most that of this one */
byte acceptors;             /* the copies that have accepted the newest ballot */

bool forked;

#define MAJORITY(set, of) (2 * SIZE((set) & (of)) > SIZE(of))
#define QUORUM(set, v)    (MAJORITY(set, voters[v]) && (former[v] == 0 || MAJORITY(set, former[v])))

/* Round 1 can end with the value of any copy; see clear_unusable_values. */
#define PREPARED(c) (voters[c] != 0)

byte i;    /* loop counter, 0 between steps */

inline send(new_voters, new_former) {
    voters[NEWEST] = new_voters;
    former[NEWEST] = new_former;
    chosen[NEWEST] = false;
    descends[NEWEST] = descends[self];
    acceptors = 0
}

#define MAY_CHANGE_TO(set) \
    (PREPARED(self) && voters[self] != set && (former[self] == 0 || !RULE(C6_ONE_CHANGE)))

inline choose() {
    forked = !descends[NEWEST];
    assert(!forked);
    chosen[NEWEST] = true;
    for (i : 0 .. COPIES - 1) {
        chosen[i] = chosen[i] || HAS(acceptors, i);
        descends[i] = HAS(acceptors, i)
    }
    i = 0
}

/*
 * Round 1 ends with a copy's value only if a quorum of its voters has no higher ballot. Ballots
 * only rise, so a value that fails this test never matters again.
 */
inline clear_unusable_values() {
    for (i : 0 .. COPIES - 1) {
        if
        :: QUORUM(not_newer[i], i) || (!RULE(C5_ROUND_1) && MAJORITY(not_newer[i], voters[i]))
        :: else ->
            voters[i] = 0;
            former[i] = 0;
            chosen[i] = false;
            descends[i] = false;
            not_newer[i] = 0
        fi
    }
    i = 0
}

proctype copy(byte self) {
end:
    do
    :: d_step { PREPARED(self) -> send(voters[self], former[self]) }
    :: d_step { MAY_CHANGE_TO(FIRST_VOTERS) -> send(FIRST_VOTERS, voters[self]) }
    :: d_step { MAY_CHANGE_TO(ONE_REPLACED) -> send(ONE_REPLACED, voters[self]) }
    :: d_step { SETS >= 3 && MAY_CHANGE_TO(TWO_REPLACED) -> send(TWO_REPLACED, voters[self]) }
    :: d_step { SETS >= 4 && MAY_CHANGE_TO(ONE_ADDED) -> send(ONE_ADDED, voters[self]) }
    :: d_step {
        PREPARED(self) && former[self] != 0 && (chosen[self] || !RULE(C7_CHOSEN)) ->
        send(voters[self], 0)
    }
    :: d_step { /* Round 2 reaches this copy. */
        !HAS(acceptors, self) ->
        voters[self] = voters[NEWEST];
        former[self] = former[NEWEST];
        chosen[self] = chosen[NEWEST];
        descends[self] = descends[NEWEST];
        acceptors = acceptors | BIT(self);
        for (i : 0 .. COPIES - 1) {
            not_newer[i] = (HAS(acceptors, i) -> ALL : not_newer[i] & ~BIT(self))
        }
        i = 0;
        if
        :: QUORUM(acceptors, NEWEST) -> choose()
        :: else
        fi;
        clear_unusable_values()
    }
    od
}

init {
    atomic {
        acceptors = FIRST_VOTERS;
        chosen[NEWEST] = true;
        voters[NEWEST] = FIRST_VOTERS;
        descends[NEWEST] = true;
        for (i : 0 .. COPIES - 1) {
            voters[i] = (HAS(acceptors, i) -> FIRST_VOTERS : 0);
            chosen[i] = HAS(acceptors, i);
            descends[i] = HAS(acceptors, i);
            not_newer[i] = (HAS(acceptors, i) -> ALL : 0);
            run copy(i)
        }
        i = 0
    }
}
