package heartbeat4j.protocol.resources.admin;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.AdminSetting.SettingKey;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.SettingHistory;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This node's copy of the administrative settings. For each key the newest command wins, so all
 * copies converge, in whichever order the nodes exchange them.
 */
final class SettingStore {
  /**
   * Beyond this, only the {@link SettingHistory} remembers the oldest settings that are off. Peers
   * of release 4.1.0 must drop the same ones, or the digests would never match.
   */
  private static final int OFF_MAX = 32;

  private record Entry(AdminSetting setting, Moment end) {}

  private final Map<SettingKey, Entry> entries = new TreeMap<>();
  private final Map<String, SettingKey> maintenanceKeys = new TreeMap<>();
  private SettingHistory history = SettingHistory.NONE;
  private String digest = ConfigChecksums.checksum("");
  private Optional<String> detailsDigest = Optional.empty();
  private long revision;

  /** Equal on two nodes if their settings are, apart from the resources. */
  String digest() {
    return digest;
  }

  /** See {@link AdminReport#detailsDigest}. */
  Optional<String> detailsDigest() {
    return detailsDigest;
  }

  /** Whether the sender has the same settings, as far as its release can report them. */
  boolean hasSameSettingsAs(AdminReport report) {
    return report.digest().equals(digest)
        && (report.detailsDigest().isEmpty() || report.detailsDigest().equals(detailsDigest));
  }

  /** Grows with every change. */
  long revision() {
    return revision;
  }

  SettingHistory history() {
    return history;
  }

  boolean isOn(SettingKey key) {
    return findActive(key).isPresent();
  }

  /** The setting with that key, if it is on. */
  Optional<AdminSetting> findActive(SettingKey key) {
    return find(key).filter(AdminSetting::on);
  }

  /** Whether the setting with that key is on for a limited time. */
  boolean hasExpiry(SettingKey key) {
    return entries.containsKey(key) && !entries.get(key).end().equals(Moment.NEVER);
  }

  /** The setting with that key, whether it is on or off. */
  Optional<AdminSetting> find(SettingKey key) {
    return Optional.ofNullable(entries.get(key)).map(Entry::setting);
  }

  /** The maintenance setting whose target has that checksum, whether it is on or off. */
  Optional<AdminSetting> findMaintenance(String id) {
    return Optional.ofNullable(maintenanceKeys.get(id)).flatMap(this::find);
  }

  /** Unix time makes the later command win also between nodes that were out of contact. */
  long nextVersion(long unixSeconds) {
    return Math.max(unixSeconds, history.highestVersion() + 1);
  }

  /**
   * A peer's settings as they must be merged: one that has ended here, and has been dropped since,
   * is switched off.
   */
  List<AdminSetting> withOutdatedSwitchedOff(List<AdminSetting> received) {
    return received.stream().map(it -> isOutdated(it) ? it.asExpired() : it).toList();
  }

  /**
   * Whether a peer still has this setting on although it has ended, and only the history records
   * that end.
   */
  boolean isOutdated(AdminSetting setting) {
    if (!setting.on() || !history.coversAsForgotten(setting)) {
      return false;
    }
    // At a rename, release 4.1.0 copies a setting to another key and keeps its version.
    boolean active =
        entries.values().stream()
            .map(Entry::setting)
            .anyMatch(it ->
                it.on() && it.version() == setting.version() && it.node().equals(setting.node()));
    return !active
        && find(setting.key()).filter(it -> AdminSetting.BY_AGE.compare(it, setting) > 0).isEmpty();
  }

  /** Call after merging all the settings that came with that history. */
  void mergeHistory(SettingHistory other) {
    SettingHistory merged = history.merge(other);
    if (!merged.equals(history)) {
      history = merged;
      onChanged();
    }
  }

  /** Returns false if this setting or a newer one is known already, with all its resources. */
  boolean merge(Moment now, AdminSetting setting) {
    Entry known = entries.get(setting.key());
    Entry merged = mergeEntry(now, known, setting);
    if (merged.equals(known)) {
      return false;
    }
    entries.put(setting.key(), merged);
    SettingHistory before = history;
    history = history.withSeenVersion(setting.node(), setting.version());
    for (AdminSetting dropped : evictAllButNewest(it -> !it.on(), OFF_MAX)) {
      history = history.withForgottenUpTo(dropped.version());
    }
    evictAllButNewest(AdminSetting::on, AdminReport.ENTRIES_MAX - OFF_MAX);
    boolean stored = known != null || entries.containsKey(setting.key());
    if (stored || !history.equals(before)) {
      onChanged();
    }
    return stored;
  }

  private static Entry mergeEntry(Moment now, Entry known, AdminSetting setting) {
    Moment end = setting.left().filter(_ -> setting.on()).map(now::plus).orElse(Moment.NEVER);
    Entry offered = new Entry(setting.withTimeLeft(Optional.empty()), end);
    int age = known == null ? 1 : AdminSetting.BY_AGE.compare(setting, known.setting());
    Entry newer = age > 0 ? offered : known;
    AdminSetting winner = newer.setting();
    if (!winner.on() && winner.key().kind() != Kind.MAINTENANCE) {
      return new Entry(winner.withResources(List.of()), newer.end());
    }
    // The end of maintenance must lead to a probe of everything that any copy has covered.
    if (known != null && (age == 0 || !winner.on())) {
      AdminSetting older = age > 0 ? known.setting() : setting;
      return new Entry(winner.withMoreResources(older.resources()), newer.end());
    }
    return newer;
  }

  /** Removes all but the newest of the selected settings, and returns the removed ones. */
  private List<AdminSetting> evictAllButNewest(Predicate<AdminSetting> selected, int count) {
    List<AdminSetting> dropped =
        entries.values().stream()
            .map(Entry::setting)
            .filter(selected)
            .sorted(AdminSetting.BY_AGE.reversed())
            .skip(count)
            .toList();
    for (AdminSetting setting : dropped) {
      entries.remove(setting.key());
    }
    return dropped;
  }

  private void onChanged() {
    revision++;
    maintenanceKeys.clear();
    entries.keySet().stream()
        .filter(it -> it.kind() == Kind.MAINTENANCE)
        .forEach(it -> maintenanceKeys.put(GroupTargets.targetId(it.target()), it));
    List<AdminSetting> all = entries.values().stream().map(Entry::setting).toList();
    digest = checksum(all.stream().map(AdminSetting::formatRow));
    Stream<String> resources = all.stream().map(it -> truncateResources(it).formatResources());
    detailsDigest = Optional.of(checksum(Stream.concat(Stream.of(history.formatRow()), resources)));
  }

  private static String checksum(Stream<String> rows) {
    return ConfigChecksums.checksum(rows.collect(Collectors.joining(" ")));
  }

  /** The setting with as many resources as a heartbeat has room for. */
  private AdminSetting truncateResources(AdminSetting setting) {
    int share = AdminSetting.RESOURCES_MAX / entries.size();
    return setting.withResources(setting.resources().stream().limit(share).toList());
  }

  /** The settings for a heartbeat, followed by the end of those that peers have kept too long. */
  List<AdminSetting> settingsToAdvertise(Moment now, List<AdminSetting> outdated) {
    return Stream.concat(
            allSettings(now).stream().map(this::truncateResources),
            outdated.stream().map(it -> it.asExpired().withResources(List.of())))
        .limit(AdminReport.ENTRIES_MAX)
        .toList();
  }

  /** The settings that have expired, switched off. */
  List<AdminSetting> expiredSettings(Moment now) {
    return entries.values().stream()
        .filter(it -> now.hasReached(it.end()))
        .map(it -> it.setting().asExpired())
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
  List<AdminSetting> allSettings(Moment now) {
    return entries.values().stream()
        .map(it -> it.setting().withTimeLeft(timeLeft(now, it)))
        .toList();
  }

  /** The settings that are on, oldest first. */
  List<AdminSetting> activeSettings(Moment now) {
    return allSettings(now).stream()
        .filter(AdminSetting::on)
        .sorted(Comparator.comparingLong(AdminSetting::version))
        .toList();
  }

  private static Optional<Duration> timeLeft(Moment now, Entry entry) {
    return entry.end().equals(Moment.NEVER)
        ? Optional.empty()
        : Optional.of(Durations.longer(Duration.ZERO, entry.end().since(now)));
  }
}
