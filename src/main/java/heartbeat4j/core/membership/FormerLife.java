package heartbeat4j.core.membership;

import heartbeat4j.core.AddressWords;
import heartbeat4j.core.NodeName;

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
 */
public record FormerLife(boolean joined, SortedMap<NodeName, Told> peers) {
    /** The daemon has just started. */
    public static final FormerLife NONE = new FormerLife(false, new TreeMap<>());

    /**
     * What a peer has told of its silence: a planned restart takes it longer.
     *
     * @param deadtime the silence after which it wants to be judged dead
     */
    public record Told(Duration deadtime, AddressWords addresses) {}

    public FormerLife {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }
}
