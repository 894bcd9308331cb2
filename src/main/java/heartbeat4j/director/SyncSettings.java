package heartbeat4j.director;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * The {@code ipvs_sync} and {@code ipvs_syncid} directives of one file.
 *
 * @param device an interface name or {@link #OFF}; absent for the default
 * @param id absent for the default
 */
public record SyncSettings(Optional<String> device, OptionalInt id) {
    static final String OFF = "no";
    static final int ID_MAX = 255;
    static final SyncSettings DEFAULT = new SyncSettings(Optional.empty(), OptionalInt.empty());

    static SyncSettings of(Section globals) {
        return new SyncSettings(
                globals.text("ipvs_sync").filter(value -> !value.equals("yes")),
                globals.get("ipvs_syncid").stream().mapToInt(Setting::number).findFirst());
    }

    boolean off() {
        return device.equals(Optional.of(OFF));
    }
}
