package heartbeat4j.core.ownership;

import heartbeat4j.core.fencing.Fences;

/** Provides the current fencing state, which a change of protocol may replace. */
public interface FenceSource {
    Fences fences();
}
