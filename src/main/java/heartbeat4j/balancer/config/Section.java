package heartbeat4j.balancer.config;

import heartbeat4j.balancer.config.FileLayout.Entry;
import heartbeat4j.balancer.model.SyncSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A {@code virtual} line with its indented directives, or the global directives; filled during
 * parsing.
 */
final class Section {
  final int line;
  final boolean v6;

  /** The value of {@code virtual =}; empty for the global section. */
  final String title;

  /** By directive; if one is repeated, the last value wins. */
  private final Map<String, Setting> directives = new LinkedHashMap<>();

  final List<ServerLine> servers = new ArrayList<>();

  /** Whether any {@code real} line was invalid and is missing from {@link #servers}. */
  boolean invalidServers;

  /** The {@code virtual} line and the comments above it. */
  final List<Entry> head = new ArrayList<>();

  /** The section's lines in canonical form. */
  final List<Entry> entries = new ArrayList<>();

  Section(int line, boolean v6, String title) {
    this.line = line;
    this.v6 = v6;
    this.title = title;
  }

  boolean isFirewallMark() {
    return !title.isEmpty() && title.chars().allMatch(c -> c >= '0' && c <= '9');
  }

  Map<String, Setting> directives() {
    return Collections.unmodifiableMap(directives);
  }

  Optional<Setting> put(String directive, Setting setting) {
    return Optional.ofNullable(directives.put(directive, setting));
  }

  Optional<Setting> get(String directive) {
    return Optional.ofNullable(directives.get(directive));
  }

  Optional<String> directiveValue(String directive) {
    return get(directive).map(Setting::text);
  }

  /** The nodes to which a service is limited; empty if it applies to all. */
  List<String> nodes() {
    return directiveValue("nodes").map(names -> List.of(names.split(","))).orElse(List.of());
  }

  boolean appliesTo(String node) {
    return nodes().isEmpty() || nodes().contains(node);
  }

  boolean sharesNodeWith(Section other) {
    return nodes().isEmpty() || nodes().stream().anyMatch(other::appliesTo);
  }

  /** Returns the IPVS synchronisation settings; only for the global section. */
  SyncSettings syncSettings() {
    return new SyncSettings(
        directiveValue("ipvs_sync").filter(value -> !value.equals("yes")),
        get("ipvs_syncid").stream().mapToInt(Setting::intValue).findFirst());
  }
}
