package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.SourcePosition;

/**
 * An instance's reference to a tracked script, process, file or interface.
 *
 * @param weight the priority adjustment; 0 means that the node cannot run the instance while the
 *     check fails
 * @param reverse whether the weight applies to the opposite result
 */
public record TrackReference(SourcePosition place, TrackedItem item, int weight, boolean reverse) {
  /** The largest adjustment by a file; a value that lowers the priority by more is a fault. */
  public static final int FILE_ADJUSTMENT_MAX = 253;

  /** An interface without which the instance cannot run. */
  public static TrackReference toInterface(SourcePosition place, String device) {
    return new TrackReference(place, TrackedItem.ofInterface(place, device), 0, false);
  }

  public TrackedItem.Kind kind() {
    return item.kind();
  }

  /** The keyword and the name, as in {@code track_script web}. */
  public String title() {
    return item.title();
  }

  TrackReference withWeight(int other) {
    return new TrackReference(place, item, other, reverse);
  }

  /** What the check adds to the priority while it passes, or a file has its initial value. */
  int healthyAdjustment() {
    int sign = reverse ? -1 : 1;
    return kind() == TrackedItem.Kind.FILE
        ? Math.clamp((long) item.initialValue() * weight * sign, 0, FILE_ADJUSTMENT_MAX)
        : Math.max(0, weight) * sign;
  }

  /** Whether ha.cf can express the check. A file's positive weight raises the priority. */
  public boolean isImportable() {
    return item.target().isPresent()
        && !reverse
        && (kind() != TrackedItem.Kind.FILE || weight <= 0);
  }
}
