/*
 * The register of register.pml through any number of ballots and changes of the voters. The ballots
 * follow each other without overlapping; src/site/markdown/developers/replication-protocol.md
 * explains what that leaves out.
 *
 * Copies 0 to 2 are the first voters, and the others are blank. A proposer knows which value was
 * chosen last.
 *
 *   -DSETS=2       the voters are copies 0, 1, 2 or copies 0, 1, 3
 *   -DSETS=3       or copies 0, 3, 4, so that two members are replaced in a row
 *   -DSETS=4       or copies 0 to 3, so that a member is added or removed
 *   -DMEMORY       adds a local proposer that knows only what it has seen, and changes of the primary
 *   -DWITHOUT=...  removes one rule, which must produce a counterexample
 */

#define C5_ROUND_1      1
#define C6_ONE_CHANGE   2
#define C7_CHOSEN       3
#define C7_SAME_VERSION 4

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

/* The primary and the version of a value, from the viewpoint of the local proposer. */
#define FOREIGN      0   /* another node is primary */
#define NEW_VERSION  1
#define SEEN_VERSION 2   /* that of the joint value which it has seen chosen */

/* The value of each copy, followed by that of the newest ballot. */
#define NEWEST 5
byte voters[NEWEST + 1];    /* empty in a blank copy, and in one whose value is unusable */
byte former[NEWEST + 1];
byte version[NEWEST + 1];
bool descends[NEWEST + 1];  /* from the value that was chosen last */

byte not_newer[NEWEST];     /* the copies whose accepted ballot is at most that of this one */
byte acceptors;             /* the copies that have accepted the newest ballot */

byte chosen_voters;
byte chosen_former;
byte seen_voters;           /* empty unless the local proposer has seen a joint value chosen */
byte seen_former;
bool forked;

#define MAJORITY(set, of) (2 * SIZE((set) & (of)) > SIZE(of))
#define QUORUM(set, v)    (MAJORITY(set, voters[v]) && (former[v] == 0 || MAJORITY(set, former[v])))

/* Round 1 can end with the value of any copy; see clear_unusable_values. */
#define PREPARED(c) (voters[c] != 0)

#define KNOWN_AS_CHOSEN(c) \
    (version[c] == FOREIGN -> voters[c] == chosen_voters && former[c] == chosen_former : \
     voters[c] == seen_voters && former[c] == seen_former && \
     (version[c] == SEEN_VERSION || !RULE(C7_SAME_VERSION)))

byte i;    /* loop counter, 0 between steps */

inline send(new_voters, new_former, new_version) {
    voters[NEWEST] = new_voters;
    former[NEWEST] = new_former;
    version[NEWEST] = new_version;
    descends[NEWEST] = descends[self];
    acceptors = 0
}

#define MAY_CHANGE_TO(set) \
    (PREPARED(self) && voters[self] != set && (former[self] == 0 || !RULE(C6_ONE_CHANGE)))

inline choose() {
    forked = !descends[NEWEST];
    assert(!forked);
    chosen_voters = voters[NEWEST];
    chosen_former = former[NEWEST];
    for (i : 0 .. COPIES - 1) {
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
            version[i] = FOREIGN;
            descends[i] = false;
            not_newer[i] = 0
        fi
    }
    i = 0
}

proctype copy(byte self) {
end:
    do
    :: d_step { PREPARED(self) -> send(voters[self], former[self], version[self]) }
#ifdef MEMORY
    :: d_step { PREPARED(self) -> send(voters[self], former[self], FOREIGN) }
    :: d_step { PREPARED(self) -> send(voters[self], former[self], NEW_VERSION) }
#endif
    :: d_step { MAY_CHANGE_TO(FIRST_VOTERS) -> send(FIRST_VOTERS, voters[self], version[self]) }
    :: d_step { MAY_CHANGE_TO(ONE_REPLACED) -> send(ONE_REPLACED, voters[self], version[self]) }
    :: d_step { SETS >= 3 && MAY_CHANGE_TO(TWO_REPLACED) -> send(TWO_REPLACED, voters[self], version[self]) }
    :: d_step { SETS >= 4 && MAY_CHANGE_TO(ONE_ADDED) -> send(ONE_ADDED, voters[self], version[self]) }
    :: d_step {
        PREPARED(self) && former[self] != 0 && (KNOWN_AS_CHOSEN(self) || !RULE(C7_CHOSEN)) ->
        send(voters[self], 0, version[self])
    }
    :: d_step { /* Round 2 reaches this copy. */
        !HAS(acceptors, self) ->
        voters[self] = voters[NEWEST];
        former[self] = former[NEWEST];
        version[self] = version[NEWEST];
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

#ifdef MEMORY
/* The local proposer learns that the newest value is chosen; it may also miss that. */
proctype learner() {
end:
    do
    :: d_step {
        QUORUM(acceptors, NEWEST) ->
        for (i : 0 .. NEWEST) {
            if
            :: version[i] == FOREIGN
            :: else ->
                version[i] = (HAS(acceptors | BIT(NEWEST), i) && former[i] != 0 -> SEEN_VERSION : NEW_VERSION)
            fi
        }
        i = 0;
        seen_voters = (version[NEWEST] == SEEN_VERSION -> voters[NEWEST] : 0);
        seen_former = (version[NEWEST] == SEEN_VERSION -> former[NEWEST] : 0)
    }
    od
}
#endif

init {
    atomic {
        acceptors = FIRST_VOTERS;
        chosen_voters = FIRST_VOTERS;
        voters[NEWEST] = FIRST_VOTERS;
        descends[NEWEST] = true;
        for (i : 0 .. COPIES - 1) {
            voters[i] = (HAS(acceptors, i) -> FIRST_VOTERS : 0);
            descends[i] = HAS(acceptors, i);
            not_newer[i] = (HAS(acceptors, i) -> ALL : 0);
            run copy(i)
        }
#ifdef MEMORY
        run learner();
#endif
        i = 0
    }
}
