/*
 * One group with exclusive storage, without a fence device, a watchdog or a majority. There is no
 * clock: a node may take any peer for dead at any time, and a hung node keeps its disk for ever.
 * src/site/markdown/developers/ownership-protocol.md explains the rules S1 to S3.
 *
 *   -DN=2, -DN=3   the number of nodes, all of which may run the group
 *   -DWITHOUT=...  removes one rule, which must produce a counterexample
 */

#define S1_ALL_VOTES     1
#define S1_OWN_VOTE      2
#define S1_FRESH_VOTES   3
#define S2_VOTE_ENDS     4
#define S2_HANDOVER_ENDS 5
#define S3_LAST_OWNER    6
#define S3_VOTE_DECLINES 7

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#define NOBODY N
#define BIT(n) (1 << (n))
#define PEERS(n) ((BIT(N) - 1) & ~BIT(n))

bool asking[N];
bool running[N];
bool right[N];                /* to start the storage */
byte vote[N] = NOBODY;
byte successor[N] = NOBODY;   /* reported once the storage has stopped */

/* What each node has last heard; it stays until the next heartbeat or a timeout. */
byte voters[N];               /* the peers that have voted for its present request */
byte givers[N];               /* the peers that name it as their successor */
byte lastOwner[N] = NOBODY;

#define HOLDS(n) (asking[n] || running[n])
#define MAY_ACT(n) (asking[n] && (vote[n] == n || !RULE(S1_OWN_VOTE)))
#define ELECTED(n) (voters[n] == PEERS(n) || !RULE(S1_ALL_VOTES))
#define HANDED_OVER(n) \
    (RULE(S3_LAST_OWNER) -> (lastOwner[n] != NOBODY && (givers[n] & BIT(lastOwner[n]))) : givers[n])

inline forget(n, m) {
    voters[n] = voters[n] & ~BIT(m);
    givers[n] = givers[n] & ~BIT(m)
}

inline receive(n, m) {
    forget(n, m);
    if :: asking[n] && vote[m] == n -> voters[n] = voters[n] | BIT(m) :: else fi;
    if :: successor[m] == n -> givers[n] = givers[n] | BIT(m) :: else fi;
    if :: running[m] && (vote[n] == m || !RULE(S3_VOTE_DECLINES)) -> lastOwner[n] = m :: else fi
}

inline castVote(n, m) {
    vote[n] = m;
    if :: RULE(S2_VOTE_ENDS) -> right[n] = false :: else fi;
    if :: RULE(S3_VOTE_DECLINES) -> lastOwner[n] = NOBODY :: else fi;
    /* The heartbeat with the request also shows what that peer reports now. */
    receive(n, m)
}

/* The candidate stops relying on a vote before the voter's timeout or restart frees it. */
inline dropVote(n) {
    if
    :: vote[n] != NOBODY && RULE(S1_FRESH_VOTES) -> voters[vote[n]] = voters[vote[n]] & ~BIT(n)
    :: else
    fi;
    vote[n] = NOBODY
}

inline stop(n) {
    asking[n] = false;
    running[n] = false;
    voters[n] = 0;
    if :: vote[n] == n -> vote[n] = NOBODY :: else fi
}

inline handOver(n, m) {
    stop(n);
    successor[n] = m;
    if :: RULE(S2_HANDOVER_ENDS) -> right[n] = false :: else fi
}

#define WITH_PEER(m) \
    :: d_step { m != n -> receive(n, m) } \
    :: d_step { m != n -> givers[n] = givers[n] & ~BIT(m); \
                if :: vote[n] == m -> dropVote(n) :: else fi } \
    :: d_step { m != n && vote[n] == m && !HOLDS(m) -> receive(n, m); dropVote(n) } \
    :: d_step { m != n && vote[n] == NOBODY && !running[n] && HOLDS(m) -> castVote(n, m) } \
    :: d_step { m != n && running[n] -> handOver(n, m) }

active [N] proctype node() {
    byte n = _pid;
    byte i;
    do
    WITH_PEER(0)
    WITH_PEER(1)
#if N > 2
    WITH_PEER(2)
#endif
    :: d_step { !HOLDS(n) -> asking[n] = true }
    :: d_step { asking[n] && vote[n] == NOBODY -> vote[n] = n }
    :: d_step { HOLDS(n) -> stop(n) }
    :: d_step { successor[n] != NOBODY -> successor[n] = NOBODY }
    :: d_step {
        MAY_ACT(n) && !right[n] && successor[n] == NOBODY && (HANDED_OVER(n) || ELECTED(n)) ->
        right[n] = true;
        lastOwner[n] = NOBODY
    }
    :: d_step {
        MAY_ACT(n) && right[n] ->
        for (i : 0 .. N - 1) { assert(!running[i]) };
        i = 0;
        asking[n] = false;
        voters[n] = 0;
        successor[n] = NOBODY;
        running[n] = true
    }
    :: d_step {
        /* A power cut and a boot; the peers do not notice it. */
        stop(n);
        right[n] = false;
        dropVote(n);
        successor[n] = NOBODY;
        givers[n] = 0;
        lastOwner[n] = NOBODY
    }
    od
}
