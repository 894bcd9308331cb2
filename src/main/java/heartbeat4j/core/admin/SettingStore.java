package heartbeat4j.core.admin;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.AdminSetting.SettingKey;
import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.ConfigChecksums;
import heartbeat4j.core.message.AdminReport;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * This node's copy of the administrative settings. For each key the newest command wins, so all
 * copies converge, in whichever order the nodes exchange them.
 */
final class SettingStore {
    /**
     * The limit of active settings; further commands are refused. Merged partitions may hold more.
     */
    static final int ON_MAX = 32;

    /** The oldest settings that are off are forgotten beyond this. */
    private static final int OFF_MAX = 32;

    private record Entry(AdminSetting setting, Moment end) {}

    private final Map<SettingKey, Entry> entries = new TreeMap<>();
    private String digest = ConfigChecksums.sum("");

    /** Equal on two nodes if their settings are. */
    String digest() {
        return digest;
    }

    boolean isOn(SettingKey key) {
        return on(key).isPresent();
    }

    /** The setting with that key, if it is on. */
    Optional<AdminSetting> on(SettingKey key) {
        return Optional.ofNullable(entries.get(key)).map(Entry::setting).filter(AdminSetting::on);
    }

    /** Unix time makes the later command win also between nodes that were out of contact. */
    long nextVersion(long unixSeconds) {
        return entries.values().stream()
                .mapToLong(it -> it.setting().version() + 1)
                .reduce(unixSeconds, Math::max);
    }

    /** Returns false if this setting or a newer one is known already. */
    boolean merge(Moment now, AdminSetting setting) {
        Entry known = entries.get(setting.key());
        if (known != null && AdminSetting.BY_AGE.compare(setting, known.setting()) <= 0) {
            return false;
        }
        Moment end = setting.left().filter(_ -> setting.on()).map(now::plus).orElse(Moment.NEVER);
        entries.put(setting.key(), new Entry(setting.withLeft(Optional.empty()), end));
        keepNewest(false, OFF_MAX);
        keepNewest(true, AdminReport.ENTRIES_MAX - OFF_MAX);
        String before = digest;
        digest =
                ConfigChecksums.sum(
                        entries.values().stream()
                                .map(it -> it.setting().row())
                                .collect(Collectors.joining(" ")));
        return !digest.equals(before);
    }

    private void keepNewest(boolean on, int count) {
        entries.values().stream()
                .map(Entry::setting)
                .filter(it -> it.on() == on)
                .sorted(AdminSetting.BY_AGE.reversed())
                .skip(count)
                .toList()
                .forEach(it -> entries.remove(it.key()));
    }

    /** The settings that have expired, switched off. */
    List<AdminSetting> expired(Moment now) {
        return entries.values().stream()
                .filter(it -> now.reached(it.end()))
                .map(it -> it.setting().expired())
                .toList();
    }

    Moment wakeAt() {
        Moment wake = Moment.NEVER;
        for (Entry entry : entries.values()) {
            wake = Moment.earlier(wake, entry.end());
        }
        return wake;
    }

    /** All settings, each with its remaining time. */
    List<AdminSetting> all(Moment now) {
        return entries.values().stream().map(it -> it.setting().withLeft(left(now, it))).toList();
    }

    /** The settings that are on, oldest first. */
    List<AdminSetting> active(Moment now) {
        return all(now).stream()
                .filter(AdminSetting::on)
                .sorted(Comparator.comparingLong(AdminSetting::version))
                .toList();
    }

    private static Optional<Duration> left(Moment now, Entry entry) {
        return entry.end().equals(Moment.NEVER)
                ? Optional.empty()
                : Optional.of(Durations.longer(Duration.ZERO, entry.end().since(now)));
    }
}
