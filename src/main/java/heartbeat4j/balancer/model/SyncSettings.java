package heartbeat4j.balancer.model;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * The {@code ipvs_sync} and {@code ipvs_syncid} directives of one file.
 *
 * @param device an interface name or {@link #OFF}; absent for the default
 * @param id absent for the default
 */
public record SyncSettings(Optional<String> device, OptionalInt id) {
  public static final String OFF = "no";
  public static final int ID_MAX = 255;
  static final SyncSettings DEFAULT = new SyncSettings(Optional.empty(), OptionalInt.empty());

  public boolean isOff() {
    return device.equals(Optional.of(OFF));
  }
}
