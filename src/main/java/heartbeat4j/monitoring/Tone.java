package heartbeat4j.monitoring;

import java.util.Locale;

/** How the status page marks a state; its lists are sorted in this order. */
enum Tone {
    CRITICAL,
    UNKNOWN,
    WARNING,
    DISABLED,
    OK;

    static Tone of(String state) {
        return switch (state) {
            case "active", "running", "up", "in", "ok", "ping", "present" -> OK;
            case "dead",
                    "failed",
                    "blocked",
                    "stopped",
                    "partial",
                    "down",
                    "out",
                    "lost",
                    "critical" ->
                    CRITICAL;
            case "unknown" -> UNKNOWN;
            case "disabled" -> DISABLED;
            default -> WARNING;
        };
    }

    String styleClass() {
        return name().toLowerCase(Locale.ROOT);
    }
}
