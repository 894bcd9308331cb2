package heartbeat4j.core.membership;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.AddressReport;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node remembers when it begins a new life, because it stood still for so long that the
 * others have taken over.
 *
 * @param joined it had joined, so that silent peers are judged by deadtime, not initdead
 * @param peers those that were heard
 * @param takeoverWait the longest wait for a self-fencing node; it outlives the daemon too
 */
public record FormerLife(boolean joined, SortedMap<NodeName, Told> peers, Duration takeoverWait) {
    /** The daemon has just started. */
    public static final FormerLife NONE = stored(Duration.ZERO);

    /**
     * What a peer has told of its silence: a planned restart takes it longer.
     *
     * @param deadtime the silence after which it wants to be judged dead
     */
    public record Told(Duration deadtime, AddressReport addresses, PeerEndpoints endpoints) {}

    public FormerLife {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }

    /** The daemon has just started, and has read this wait from the disk. */
    public static FormerLife stored(Duration takeoverWait) {
        return new FormerLife(false, new TreeMap<>(), takeoverWait);
    }
}
