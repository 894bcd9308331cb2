package heartbeat4j.protocol.model.policy;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** A means of making sure that a silent node runs nothing. */
public enum Protection {
  FENCE_DEVICE("a fence device"),
  SELF_FENCE("self_fence");

  private final String description;

  Protection(String description) {
    this.description = description;
  }

  /** The protections that a node has configured. */
  public static SortedSet<Protection> of(Policy policy) {
    return of(policy.fenceDevice().isPresent(), policy.quorum().selfFence());
  }

  public static SortedSet<Protection> of(boolean fenceDevice, boolean selfFence) {
    SortedSet<Protection> protections = new TreeSet<>();
    if (fenceDevice) {
      protections.add(FENCE_DEVICE);
    }
    if (selfFence) {
      protections.add(SELF_FENCE);
    }
    return Collections.unmodifiableSortedSet(protections);
  }

  /** The name in messages, as in "bob still has a fence device". */
  public String description() {
    return description;
  }
}
