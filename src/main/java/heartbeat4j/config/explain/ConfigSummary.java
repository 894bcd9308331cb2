package heartbeat4j.config.explain;

import static heartbeat4j.config.model.ConfigText.formatDuration;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.config.secrets.MessageMasker;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The short table of a configuration's main settings that {@code ha check} prints. */
public final class ConfigSummary {
  private final List<String> lines = new ArrayList<>();

  private ConfigSummary() {}

  /** One labelled row for each setting; {@link Explanation} has the full description. */
  public static List<String> of(Configuration configuration) {
    ConfigSummary table = new ConfigSummary();
    List<String> nodes =
        configuration.nodes().stream().map(node -> formatNode(configuration, node)).toList();
    table.addRow("Nodes", String.join(", ", nodes));
    table.addRows(
        "Links", configuration.media().stream().map(ConfigSummary::formatMedium).toList());
    table.addRow("Timing", formatTiming(configuration.timing()));
    if (nodes.size() > 1) {
      TakeoverTimes times = new TakeoverTimes(configuration);
      table.addRow("Takeover", times.describeTakeover());
      table.addRow("Time to stop", times.describeStop());
    }
    table.addRow("Failback", formatFailback(configuration));
    table.addRow(
        "Fence device",
        ConfigText.printable(
            configuration.fencing().method().map(FenceMethod::name).orElse("none")));
    if (nodes.size() > 1) {
      table.addRow("Guarantee", configuration.guarantee().describe(nodes.size()));
    }
    table.addRows(
        "Groups",
        configuration.groups().stream()
            .map(it -> formatGroup(it, configuration.labels()))
            .toList());
    table.addRows("Health checks", formatChecks(configuration.health()));
    List<String> unmonitored = HealthExplanation.unmonitoredServices(configuration);
    if (!unmonitored.isEmpty()) {
      table.addRow("Not monitored", String.join(" ", unmonitored));
    }
    configuration
        .daemon()
        .metrics()
        .ifPresent(address -> table.addRow("Metrics", "http://" + address + "/metrics"));
    return List.copyOf(table.lines);
  }

  private void addRow(String label, String value) {
    lines.add("%-15s%s".formatted(label, MessageMasker.maskByContext(value)));
  }

  private void addRows(String label, List<String> values) {
    addRow(label, values.isEmpty() ? "none" : values.getFirst());
    values.stream().skip(1).forEach(value -> addRow("", value));
  }

  private static String formatNode(Configuration configuration, NodeName node) {
    return ConfigText.printable(node.text())
        + (node.equals(configuration.self()) ? " (this node)" : "")
        + (configuration.quorum().isWitness(node) ? " (witness)" : "");
  }

  private static String formatMedium(MediumConfig medium) {
    return ConfigText.printable(Explanation.describeMedium(medium, ""));
  }

  /** As in haresources: the nodes in order of preference, then the resources. */
  private static String formatGroup(Group group, GroupLabels labels) {
    List<String> nodes = group.order().stream().map(NodeName::text).toList();
    List<String> resources = group.resources().stream().map(Resource::text).toList();
    return ConfigText.printable(String.join(",", nodes) + ": " + String.join(" ", resources))
        + labels.labelOf(group.name().text()).map(" (%s)"::formatted).orElse("");
  }

  private static String formatTiming(Timing timing) {
    return "keepalive %s, warntime %s, deadtime %s, initdead %s"
        .formatted(
            formatDuration(timing.keepalive()),
            formatDuration(timing.warntime()),
            formatDuration(timing.deadtime()),
            formatDuration(timing.initdead()));
  }

  private static String formatFailback(Configuration configuration) {
    String mode = configuration.failback().name().toLowerCase(Locale.ROOT);
    if (configuration.failback() == Failback.OFF) {
      return mode;
    }
    HealthConfig health = configuration.health();
    return mode
        + (health.preemptDelay().isPositive()
            ? ", after " + formatDuration(health.preemptDelay())
            : "")
        + health.failbackWindow().map(window -> ", between " + window.description()).orElse("");
  }

  private static List<String> formatChecks(HealthConfig health) {
    return Stream.concat(
            health.monitors().stream().map(it -> formatMonitor(it, health)),
            health.watches().stream().map(it -> "track " + it.check().name().text()))
        .map(ConfigText::printable)
        .toList();
  }

  private static String formatMonitor(Monitor monitor, HealthConfig health) {
    return "monitor "
        + monitor.resource().map(Resource::text).orElse(monitor.group().text())
        + HealthExplanation.applicationOption(monitor, health).map(it -> " " + it).orElse("");
  }
}
