/*
 * One disk in a pair with a fence device, while haresources changes. Rules H1 to H6 are those of
 * src/site/markdown/developers/ownership-protocol.md, which also explains the abstractions.
 *
 * There are two versions of the file, and version f has the disk in group f. Either node may
 * reload or restart with either version, lose power or lose heartbeats, any number of times.
 * Node 0 has the lower name.
 *
 *   -DWITHOUT=...  removes one rule, which must produce a counterexample
 */

#define H1_LIST_RUNNING   1
#define H1_LIST_INHERITED 2
#define H2_RELOAD_ACKED   3
#define H3_STOP_FIRST     4
#define H4_LISTING_ACKED  5
#define H5_PEER_RUNS      6
#define H5_PRIORITY       7
#define H6_UNREACHABLE    8
#define H6_MISSED_RELOAD  9

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#define PEER(n) (1 - (n))
#define NOBODY  2

/* What a node knows about its peer. */
#define UNREPORTED 0
#define ONE_WAY    1
#define ABSTAINING 2    /* one-way, and it reports that it has to fence this node */
#define IN_CONTACT 3
#define DEAD       4
#define OFF        5
#define LIVE(n)    (peer[n] == ONE_WAY || peer[n] == ABSTAINING || peer[n] == IN_CONTACT)

bit file[2];
bool running[2];    /* the disk is active on the host; a reload moves it to its new group */

/* Rules 1 to 7, by group: the node that has the votes, and whether it has received them. */
byte holder[2] = NOBODY;
bool elected[2];

/*
 * By node: the last heartbeat of its peer. To save states, peer_lists and peer_wants are set only
 * where a rule reads them: during contact and, for the latter, on the node with the higher name.
 */
byte peer[2];
bit peer_file[2];
bool peer_lists[2], peer_runs[2], peer_wants[2];
byte peer_claims[2];    /* 0 for none; while it abstains, one bit for each group */

/*
 * Instead of sequence numbers, by node: its peer has received a heartbeat of this generation, one
 * since the last reload, and one since the disk is listed; and the node has been told so.
 */
bool received[2], received_reload[2], received_listing[2];
bool acked_reload[2] = true, acked_listing[2];

#define OWNS(n)      (holder[file[n]] == n && elected[file[n]])
#define CLAIMS(n)    ((holder[0] == n) + 2 * (holder[1] == n))
#define DIFFERS(n)   (LIVE(n) && peer_file[n] != file[n])
#define INHERITED(n) (running[n] && !OWNS(n) && RULE(H1_LIST_INHERITED))

/* Rule H1. */
#define LISTS_RUNNING(n) (DIFFERS(n) -> running[n] && RULE(H1_LIST_RUNNING) : INHERITED(n))
#define LISTS_WANTED(n)  (DIFFERS(n) && OWNS(n))
#define LISTS_DISK(n)    (LISTS_RUNNING(n) || LISTS_WANTED(n))

#define H2(n) (acked_reload[n] || !RULE(H2_RELOAD_ACKED))
#define H3(n) (!peer_runs[n] || !RULE(H3_STOP_FIRST))
#define H4(n) (peer_lists[n] && (acked_listing[n] || !RULE(H4_LISTING_ACKED)))
#define H5(n) \
    ((!peer_runs[n] || !RULE(H5_PEER_RUNS)) && (!peer_wants[n] || !RULE(H5_PRIORITY)))
#define MAY_HOLD(n) \
    (peer[n] == UNREPORTED || peer_runs[n] || (peer_claims[n] != 0 && peer_file[n] != file[n]))
#define MISSED_RELOAD(n) (peer[n] == DEAD && !acked_reload[n])
#define H6(n) \
    ((!MAY_HOLD(n) || !RULE(H6_UNREACHABLE)) && (!MISSED_RELOAD(n) || !RULE(H6_MISSED_RELOAD)))
#define MAY_START(n) \
    (peer[n] == IN_CONTACT -> H2(n) && (DIFFERS(n) -> H4(n) && H5(n) : H3(n)) : H6(n))

/* The peer of n no longer acknowledges its heartbeats. */
inline lose_contact(n) {
    received[n] = false;
    received_reload[n] = false;
    received_listing[n] = false
}

inline forget_peer(n, knowledge) {
    peer[n] = knowledge;
    peer_file[n] = 0;
    peer_lists[n] = false;
    peer_runs[n] = false;
    peer_wants[n] = false;
    peer_claims[n] = 0;
    acked_reload[n] = true;
    acked_listing[n] = false;
    lose_contact(PEER(n))
}

/* The disk survives a restart of the daemon, and the votes for the node stay with it. */
inline restart(r) {
    forget_peer(r, UNREPORTED);
    lose_contact(r);
    elected[0] = elected[0] && holder[0] != r;
    elected[1] = elected[1] && holder[1] != r
}

inline reload(n) {
    file[n] = 1 - file[n];
    received_reload[n] = false;
    acked_reload[n] = false
}

inline release(n, g) {
    elected[g] = elected[g] && holder[g] != n;
    holder[g] = (holder[g] == n -> NOBODY : holder[g])
}

/* A heartbeat that omits the disk voids the acknowledgements of earlier ones. */
inline send(n) {
    received_listing[n] = received_listing[n] && LISTS_DISK(n);
    acked_listing[n] = acked_listing[n] && LISTS_DISK(n)
}

/* Node m receives the heartbeat of n, which also carries the votes of n. */
inline deliver(n, m) {
    send(n);
    peer_file[m] = file[n];
    peer_lists[m] = received[m] && (DIFFERS(n) || INHERITED(n));
    peer_runs[m] = LISTS_RUNNING(n);
    peer_wants[m] = received[m] && m == 1 && LISTS_WANTED(n);
    peer[m] = (received[m] -> IN_CONTACT : (peer[n] == DEAD -> ABSTAINING : ONE_WAY));
    peer_claims[m] = (peer[m] == ABSTAINING -> CLAIMS(n) : CLAIMS(n) != 0);
    acked_reload[m] = acked_reload[m] || received_reload[m];
    acked_listing[m] = received_listing[m];
    elected[0] = elected[0] || (holder[0] == m && received[m]);
    elected[1] = elected[1] || (holder[1] == m && received[m]);
    received[n] = true;
    received_reload[n] = true;
    received_listing[n] = LISTS_DISK(n)
}

proctype node(byte self) {
end:
    do
    :: d_step { reload(self) }
    :: d_step { restart(self) }
    :: d_step { send(self) } /* The heartbeat is lost. */
    :: d_step { deliver(self, PEER(self)) }
    :: d_step { /* The heartbeat requests the group, and the peer votes for it. */
        holder[file[self]] == NOBODY && received[PEER(self)] ->
        holder[file[self]] = self;
        deliver(self, PEER(self))
    }
    :: d_step { /* The node needs no vote. */
        (peer[self] == OFF || peer[self] == ABSTAINING) &&
        (peer_claims[self] & (1 << file[self])) == 0 ->
        holder[file[self]] = self;
        elected[file[self]] = true
    }
    :: d_step {
        !running[self] && OWNS(self) && MAY_START(self) ->
        running[self] = true;
        assert(!running[PEER(self)])
    }
    :: d_step { running[self] = false }
    :: d_step { !running[self] -> release(self, file[self]) }
    :: d_step { release(self, 1 - file[self]) }
    :: d_step {
        LIVE(self) ->
        peer[self] = DEAD;
        peer_claims[self] = peer_claims[self] != 0;
        peer_lists[self] = false;
        peer_wants[self] = false;
        acked_listing[self] = false;
        lose_contact(PEER(self))
    }
    :: d_step { /* The node fences its peer. */
        running[PEER(self)] = false;
        restart(PEER(self));
        release(PEER(self), 0);
        release(PEER(self), 1);
        forget_peer(self, OFF)
    }
    od
}

init {
    atomic {
        run node(0);
        run node(1)
    }
}
