package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.SettingHistory;
import java.time.Duration;
import java.util.List;

/**
 * The administrative state that a node keeps across reboots.
 *
 * @param unprobed checksums of the maintenance targets whose groups have yet to be probed here
 * @param known checksums of the resources in haresources, while a group is disabled
 */
public record AdminState(
    List<AdminSetting> settings,
    List<String> unprobed,
    SettingHistory history,
    List<String> known) {
  public static final AdminState NONE = new AdminState(List.of(), List.of());

  /** The state as release 4.1.0 stores it. */
  public AdminState(List<AdminSetting> settings, List<String> unprobed) {
    this(settings, unprobed, SettingHistory.NONE, List.of());
  }

  public AdminState {
    known = List.copyOf(known);
    settings = List.copyOf(settings);
    unprobed = List.copyOf(unprobed);
  }

  /** The state after that many seconds. A clock that was set back extends no setting. */
  public AdminState afterElapsedSeconds(long seconds) {
    Duration passed = Duration.ofSeconds(Math.max(0, seconds));
    return new AdminState(
        settings.stream()
            .map(it -> it.withTimeLeft(it.left().map(left -> remainingAfter(left, passed))))
            .toList(),
        unprobed,
        history,
        known);
  }

  private static Duration remainingAfter(Duration left, Duration passed) {
    return Durations.longer(Duration.ZERO, left.minus(passed));
  }
}
