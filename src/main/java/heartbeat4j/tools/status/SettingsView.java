package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;

/** Describes maintenance, standby and disabled groups for {@code ha status}. */
final class SettingsView {
  private SettingsView() {}

  /** One line for each active setting. */
  static List<String> lines(StatusDocument document) {
    return document.admin().settings().stream()
        .map(it -> describeSetting(document, it) + ": " + describeOrigin(it))
        .toList();
  }

  private static String describeSetting(StatusDocument document, AdminView.Setting setting) {
    if (setting.target().isEmpty()) {
      return "The cluster is in maintenance";
    }
    String target = setting.target().get();
    if (setting.kind().is(SettingKind.STANDBY)) {
      return "Node %s is in standby".formatted(target);
    }
    boolean known = document.groups().stream().anyMatch(it -> it.name().equals(target));
    if (known
        && setting.kind().is(SettingKind.DISABLED)
        && !document.admin().disabled().contains(target)) {
      return "Group %s is partly disabled".formatted(target);
    }
    return "Group %s%s is %s"
        .formatted(
            target,
            known ? "" : " (not in haresources)",
            setting.kind().is(SettingKind.DISABLED) ? "disabled" : "in maintenance");
  }

  /** Who set it and when, and when it ends. */
  static String describeOrigin(AdminView.Setting setting) {
    String when =
        DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss xx")
            .format(Instant.ofEpochSecond(setting.setAt()).atZone(ZoneId.systemDefault()));
    return "set by %s on %s at %s%s"
        .formatted(
            setting.user(),
            setting.node(),
            when,
            setting.leftMillis().map(it -> ", ends in " + formatDuration(it)).orElse(""));
  }

  private static String formatDuration(long millis) {
    long seconds = Math.ceilDiv(millis, 1000);
    long minutes = Math.ceilDiv(seconds, 60);
    if (seconds < 120) {
      return seconds + " s";
    }
    return minutes < 120 ? minutes + " min" : "%d h %d min".formatted(minutes / 60, minutes % 60);
  }
}
