package heartbeat4j.sim.world;

import heartbeat4j.protocol.membership.RestartState;
import java.util.Optional;

/** Whether one machine's state directory is writable, and its file for a planned restart. */
public final class StateDirectories {
  private boolean writable = true;
  private Optional<RestartState> restartState = Optional.empty();

  /** While false, every write to the state directory fails and leaves the old content. */
  public boolean isWritable() {
    return writable;
  }

  public void setWritable(boolean isWritable) {
    writable = isWritable;
  }

  /** The file is in the run directory, which a power cut empties. */
  void storeRestartState(RestartState state) {
    restartState = Optional.of(state);
  }

  Optional<RestartState> takeRestartState() {
    Optional<RestartState> state = restartState;
    restartState = Optional.empty();
    return state;
  }
}
