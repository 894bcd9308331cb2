package heartbeat4j.live;

import heartbeat4j.live.DiskCluster.Mode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * One fault of the black-box test.
 *
 * @param mode how the disk's script behaves meanwhile, on every host
 * @param target counted from the host that writes: 0 is that host
 * @param peer the index, among the other hosts, of the second host that some faults involve
 * @param length until the repair, unless the disk has moved before
 */
record DiskFault(Kind kind, Mode mode, int target, int peer, Duration length) {
    /** What happens to the target. */
    enum Kind {
        POWER_CUT,
        DAEMON_KILL,
        DAEMON_HANG,
        FULL_CUT,
        INBOUND_CUT,
        OUTBOUND_CUT,
        /** Only the peer receives from the target; in a pair, no host does. */
        PARTIAL_CUT,
        /** The service of one line dies and does not start there again. */
        SERVICE_DEATH,
        /** The groups are renamed, node by node. */
        RELOAD,
        /** The daemon is killed when only the other nodes have renamed the groups. */
        RELOAD_AND_KILL,
        /**
         * One of the two lines is moved to the peer; if that is refused, the target goes standby.
         */
        MOVE
    }

    /** Each kind occurs once before any is repeated, so that a short series is varied too. */
    static List<DiskFault> series(long seed, int nodes, int count) {
        Random random = new Random(seed);
        List<Kind> kinds = new ArrayList<>();
        List<DiskFault> faults = new ArrayList<>();
        while (faults.size() < count) {
            if (kinds.isEmpty()) {
                kinds.addAll(List.of(Kind.values()));
                Collections.shuffle(kinds, random);
            }
            faults.add(
                    new DiskFault(
                            kinds.removeLast(),
                            Mode.values()[random.nextInt(Mode.values().length)],
                            random.nextInt(5) == 0 ? random.nextInt(1, nodes) : 0,
                            random.nextInt(nodes - 1),
                            Duration.ofMillis(random.nextInt(1500, 9000))));
        }
        return faults;
    }
}
