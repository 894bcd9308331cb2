package heartbeat4j.core.status;

import heartbeat4j.core.AdminSetting;

/** The kind of an operator's setting in the status document. */
public enum SettingKind {
    MAINTENANCE,
    STANDBY,
    DISABLED;

    static SettingKind of(AdminSetting.Kind kind) {
        return switch (kind) {
            case MAINTENANCE -> MAINTENANCE;
            case STANDBY -> STANDBY;
            case DISABLED -> DISABLED;
        };
    }
}
