/*
 * Rules R1 to R9 of src/site/markdown/developers/replication-protocol.md, which also explains the
 * abstractions, over a record that changes atomically.
 *
 * Any node may try to start at any time, and may forget what it was doing after any step. That
 * covers a crash, and a change of the record that takes effect without an answer.
 *
 *   -DN=2, -DN=3      the number of data nodes
 *   -DCOMMITS=...     the number of commits
 *   -DPROMOTIONS=...  the number of promotions; together with the commits at most 8
 *   -DHANGS           a server may be killed within a write, which it completes at any later time
 *   -DWITHOUT=...     removes one rule, which must produce a counterexample
 */

#define R1_NAMED_PRIMARY 1
#define R2_KEEP_REPLICA  2
#define R3_REFUSE        3
#define R4_RECORD_FIRST  4
#define R4_STILL_PRIMARY 5
#define R5_CATCH_UP      6
#define R5_VERSION       7
#define R7_READ          8
#define R7_STOP_FIRST    9
#define R8_VERSION       10
#define R8_NOT_PROMOTED  11
#define R9_SURVIVORS     12

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#define NOBODY N

/* The record. Its version is only ever compared, so a flag for each node stands for it. */
byte primary;
byte replica;
bool same_version[N];

#define PRIMARY_DATA 0
#define REPLICA_DATA 1
#define DAMAGED_DATA 2

/* A node's disk. Commits and promotions are numbered as they happen, so a log is a bit mask. */
byte data[N];
byte wal[N];
byte required[N];

#define IDLE         0
#define TAKEN_OVER   1   /* R1: the record is changed */
#define PROMOTING    2   /* R1: nobody is required */
#define CONFIRMED    3   /* R2: the record names the peer as replica */
#define ALONE        4   /* a completed round has shown this node as primary without a replica */
#define REQUIRING    5   /* R5: the peer is required */
#define CHECKPOINTED 6   /* R5: the version and the position are noted */
#define CAUGHT_UP    7   /* R5: the peer has reached that position */
#define READ_EARLY   8   /* only without R7_STOP_FIRST */
#define STOPPED      9   /* R7: the server is stopped */
#define REWINDING    10  /* R7: the record does not name this node */

/* A node's memory. */
byte step[N];
byte peer[N];
byte position[N];

/*
 * The claim that a node remembers: 1 + the former primary, or 0. A version never returns, so the
 * claim is dropped when the version changes. It outlasts the start that has made it.
 */
byte claimed_from[N];

#ifdef HANGS
/* Killed processes are stuck in the kernel. When they return, they leave this log on the disk. */
bool stuck[N];
byte late_wal[N];
#define USABLE(n) (!stuck[n] || !RULE(R9_SURVIVORS))
#else
#define USABLE(n) true
#endif

/* What an observer of all nodes knows. */
byte entries;        /* how many commits and promotions have happened */
byte promotions;     /* the entries that are promotions */
byte acknowledged;
byte timelines;      /* the numbers that promotions have created */
bool lost;
bool duplicate;

#define BIT(n)      (1 << (n))
#define HAS(set, n) (((set) >> (n)) & 1)
#define SIZE(set) \
    (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3) + HAS(set, 4) + HAS(set, 5) + HAS(set, 6) + HAS(set, 7))
#define LOWEST(set) ((set) & -(set))

#define NAMED(n)     (primary == n || replica == n)
#define LACKS(n)     ((acknowledged & ~wal[n]) != 0)
#define TIMELINE(n)  SIZE(wal[n] & promotions)

/* A server that is stopped outside R7 is one that takes no step. */
#define RUNS_AS(n, role) (data[n] == role && step[n] < STOPPED && USABLE(n))
#define MISSING(r, p)    (wal[p] & ~wal[r])
#define IS_PREFIX(r, p)  (MISSING(p, r) == 0 && (MISSING(r, p) == 0 || LOWEST(MISSING(r, p)) > wal[r]))

/* R6 may act on an outdated record, so a replica streams from any primary whose log fits. */
#define STREAMS(r, p) (RUNS_AS(r, REPLICA_DATA) && RUNS_AS(p, PRIMARY_DATA) && IS_PREFIX(r, p))

byte i;    /* loop counter, 0 between steps */

/* Ends every step that changes a disk or the record. Commits are acknowledged as early as possible. */
inline observe() {
    for (i : 0 .. N - 1) {
        if
        :: RUNS_AS(i, PRIMARY_DATA) && required[i] == NOBODY ->
            acknowledged = acknowledged | (wal[i] & ~promotions)
        :: required[i] != NOBODY && STREAMS(required[i], i) ->
            acknowledged = acknowledged | (wal[required[i]] & ~promotions)
        :: else
        fi
    }
    i = 0;
    lost = LACKS(primary) || (replica != NOBODY && LACKS(replica));
    assert(!lost)
}

inline raise_version() {
    for (i : 0 .. N - 1) {
        same_version[i] = false;
#if RULE(R8_VERSION)
        claimed_from[i] = 0
#endif
    }
    i = 0
}

inline write_record(new_primary, new_replica) {
    primary = new_primary;
    replica = new_replica;
    raise_version();
    observe()
}

inline forget() {
    step[self] = IDLE;
    peer[self] = 0;
    position[self] = 0;
    same_version[self] = false
}

inline append() {
    wal[self] = wal[self] | BIT(entries);
    entries++
}

/* The steps that involve no particular other node. */
proctype node(byte self) {
end:
    do
    :: d_step { step[self] != IDLE -> forget(); observe() }
    :: d_step { /* A client commits. */
        RUNS_AS(self, PRIMARY_DATA) && entries - SIZE(promotions) < COMMITS -> append(); observe()
    }
#ifdef HANGS
    :: d_step { /* R9: the stop succeeds. A primary may be in the middle of a commit. */
        !stuck[self] && data[self] != DAMAGED_DATA ->
        late_wal[self] = wal[self];
        if
        :: data[self] == PRIMARY_DATA && entries - SIZE(promotions) < COMMITS ->
            late_wal[self] = wal[self] | BIT(entries);
            entries++
        :: else
        fi;
        stuck[self] = true
    }
    :: d_step { stuck[self] -> wal[self] = late_wal[self]; late_wal[self] = 0; stuck[self] = false; observe() }
#endif
    :: d_step { /* R1 and R3 */
        step[self] == IDLE && data[self] == REPLICA_DATA && (NAMED(self) || !RULE(R3_REFUSE)) ->
        if
        :: primary != self || RULE(R1_NAMED_PRIMARY) ->
            peer[self] = primary;
            write_record(self, NOBODY);
            claimed_from[self] = (peer[self] == self -> 0 : 1 + peer[self]);
            peer[self] = 0
        :: else
        fi;
        step[self] = TAKEN_OVER
    }
    :: d_step { step[self] == TAKEN_OVER -> required[self] = NOBODY; step[self] = PROMOTING }
    :: d_step {
        step[self] == PROMOTING && SIZE(promotions) < PROMOTIONS && USABLE(self) ->
        promotions = promotions | BIT(entries);
        append();
        duplicate = HAS(timelines, TIMELINE(self));
        assert(!duplicate);
        timelines = timelines | BIT(TIMELINE(self));
        data[self] = PRIMARY_DATA;
#if RULE(R8_NOT_PROMOTED)
        claimed_from[self] = 0;
#endif
        forget();
        observe()
    }
    :: d_step { /* R8 */
        step[self] == IDLE && claimed_from[self] != 0 && primary == self ->
        peer[self] = claimed_from[self] - 1;
        claimed_from[self] = 0;
        write_record(peer[self], self);
        forget()
    }
    :: d_step { /* R2 */
        step[self] == IDLE && data[self] == PRIMARY_DATA && primary == self ->
        peer[self] = (RULE(R2_KEEP_REPLICA) -> replica : NOBODY);
        step[self] = CONFIRMED
    }
    :: d_step { step[self] == CONFIRMED -> required[self] = peer[self]; forget(); observe() }
    :: d_step { /* R4, and the round with which R5 begins */
        step[self] == IDLE && data[self] == PRIMARY_DATA && (primary == self || !RULE(R4_STILL_PRIMARY)) ->
        if
        :: replica != NOBODY -> write_record(primary, NOBODY)
        :: else
        fi;
        step[self] = ALONE
    }
    :: d_step {
        step[self] == ALONE || (step[self] == IDLE && primary == self && !RULE(R4_RECORD_FIRST)) ->
        required[self] = NOBODY;
        observe()
    }
    :: d_step { /* R5 begins again from here after a change of the version, without a new round. */
        step[self] >= REQUIRING && step[self] <= CAUGHT_UP ->
        same_version[self] = primary == self;
        position[self] = wal[self];
        step[self] = CHECKPOINTED
    }
    :: d_step {
        step[self] == CHECKPOINTED && STREAMS(peer[self], self) &&
        ((position[self] & ~wal[peer[self]]) == 0 || !RULE(R5_CATCH_UP)) ->
        position[self] = 0;
        step[self] = CAUGHT_UP
    }
    :: d_step {
        step[self] == CAUGHT_UP && (same_version[self] || !RULE(R5_VERSION)) ->
        write_record(self, peer[self]);
        forget()
    }
    :: d_step { /* R6 turns a stopped primary into a replica, possibly by an outdated record. */
        step[self] == IDLE && data[self] == PRIMARY_DATA && USABLE(self) ->
        data[self] = REPLICA_DATA;
        required[self] = NOBODY;
        observe()
    }
#if RULE(R7_STOP_FIRST)
    :: d_step { step[self] == IDLE -> step[self] = STOPPED }
    :: d_step {
        step[self] == STOPPED && (!NAMED(self) || !RULE(R7_READ)) ->
        raise_version();
        peer[self] = primary;
        step[self] = REWINDING
    }
#else
    :: d_step {
        step[self] == IDLE && !NAMED(self) -> raise_version(); peer[self] = primary; step[self] = READ_EARLY
    }
    :: d_step { step[self] == READ_EARLY -> step[self] = REWINDING }
#endif
    :: d_step { /* A rewind or copy makes the data unusable until it has ended. */
        step[self] == REWINDING && data[self] != DAMAGED_DATA && peer[self] != self && USABLE(self) ->
        data[self] = DAMAGED_DATA;
        wal[self] = 0;
        required[self] = NOBODY;
        observe()
    }
    :: d_step {
        step[self] == REWINDING && data[self] == DAMAGED_DATA && RUNS_AS(peer[self], PRIMARY_DATA) ->
        data[self] = REPLICA_DATA;
        wal[self] = wal[peer[self]];
        forget();
        observe()
    }
    od
}

proctype link(byte self; byte other) {
end:
    do
    :: d_step { /* R5 */
        step[self] == ALONE ->
        required[self] = other;
        peer[self] = other;
        step[self] = REQUIRING;
        observe()
    }
    :: d_step {
        MISSING(other, self) != 0 && STREAMS(other, self) ->
        wal[other] = wal[other] | LOWEST(MISSING(other, self));
        observe()
    }
    od
}

init {
    byte self, other;
    atomic {
        replica = NOBODY;
        for (self : 0 .. N - 1) {
            data[self] = (self == primary -> PRIMARY_DATA : REPLICA_DATA);
            required[self] = NOBODY;
            run node(self);
            for (other : 0 .. N - 1) {
                if
                :: other != self -> run link(self, other)
                :: else
                fi
            }
        }
    }
}
