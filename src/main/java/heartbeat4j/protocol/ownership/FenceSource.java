package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.safety.fencing.Fences;

/** Provides the current fencing state, which a change of protocol may replace. */
public interface FenceSource {
  Fences fences();
}
