package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import java.util.List;

/**
 * What a heartbeat reports about fencing; Heartbeat 3 ignores it.
 *
 * @param hasDevice the sender has a fence device
 * @param requestsFencing the sender requests its own fencing because a resource failed to stop
 * @param silent the state of the members that the sender does not reach
 * @param selfFence whether the sender's watchdog resets it
 */
public record FencingState(
    boolean hasDevice, boolean requestsFencing, List<Silent> silent, SelfFenceState selfFence) {
  public static final FencingState NONE =
      new FencingState(/* hasDevice= */ false, /* requestsFencing= */ false, List.of());

  public FencingState {
    silent = List.copyOf(silent);
  }

  /** The state of a node without self-fencing. */
  public FencingState(boolean hasDevice, boolean requestsFencing, List<Silent> silent) {
    this(hasDevice, requestsFencing, silent, SelfFenceState.OFF);
  }

  /** Whether there is nothing to report. */
  public boolean isEmpty() {
    return !hasDevice && !requestsFencing && silent.isEmpty() && selfFence == SelfFenceState.OFF;
  }

  /**
   * A member that the sender does not reach.
   *
   * @param generation its newest generation that the sender knows
   * @param off it certainly runs nothing; otherwise the sender waits for it to be fenced
   */
  public record Silent(NodeName node, Generation generation, boolean off) {}
}
