package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.AdminSetting;

/** The kind of an operator's setting in the status document. */
public enum SettingKind {
  MAINTENANCE,
  STANDBY,
  DISABLED;

  public static SettingKind of(AdminSetting.Kind kind) {
    return switch (kind) {
      case MAINTENANCE -> MAINTENANCE;
      case STANDBY -> STANDBY;
      case DISABLED -> DISABLED;
    };
  }
}
