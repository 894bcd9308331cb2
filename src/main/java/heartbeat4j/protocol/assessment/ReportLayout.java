package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The order of the groups in a service report, and the checksums that make two reports comparable.
 *
 * @param groups sorted so that the order of the lines in haresources does not matter, and that the
 *     groups of one node, which usually have the same condition, are adjacent
 */
record ReportLayout(List<Group> groups, String linesChecksum, String checksChecksum) {
  static ReportLayout of(Policy policy) {
    Map<GroupName, String> texts = new TreeMap<>();
    for (Group line : policy.groups()) {
      texts.put(
          line.name(),
          line.preferredNode()
              + " "
              + line.resources().stream().map(ReportLayout::canonicalText).toList());
    }
    List<Group> sorted =
        policy.groups().stream().sorted(Comparator.comparing(it -> texts.get(it.name()))).toList();
    Stream<String> checks =
        Stream.concat(
            policy.health().commonChecks().stream().map(ReportLayout::canonicalText),
            policy.health().monitors().stream().map(ReportLayout::canonicalText));
    return new ReportLayout(sorted, checksum(texts.values().stream()), checksum(checks));
  }

  private static String checksum(Stream<String> items) {
    return ConfigChecksums.checksum(items.sorted().toList().toString());
  }

  private static String canonicalText(Resource resource) {
    return resource.key().what();
  }

  private static String canonicalText(GroupName group) {
    return canonicalText(Resource.parse(group.text()));
  }

  private static String canonicalText(Check check) {
    List<String> groups =
        check.groups().stream().map(ReportLayout::canonicalText).sorted().toList();
    return "%s %d %d %d %s"
        .formatted(
            check.name(),
            check.fall(),
            check.rise(),
            check.required() ? -1 : check.weight().orElse(0),
            groups);
  }

  private static String canonicalText(Monitor monitor) {
    return "%s %s %s %s %d %d %d %s%s"
        .formatted(
            canonicalText(monitor.group()),
            monitor.resource().map(ReportLayout::canonicalText).orElse("*"),
            monitor.interval(),
            monitor.timeout(),
            monitor.fall(),
            monitor.rise(),
            monitor.restarts(),
            monitor.grace(),
            // Older versions must arrive at the same checksum for their monitors.
            monitor.method() == Monitor.Method.STATUS ? "" : " " + monitor.method());
  }

  /** Whether the report refers to these groups. */
  boolean matches(ServiceReport report) {
    return report.lines().equals(linesChecksum) && report.groups().size() == groups.size();
  }
}
