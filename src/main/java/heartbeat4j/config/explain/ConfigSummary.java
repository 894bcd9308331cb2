package heartbeat4j.config.explain;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.policy.Timing;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;

import java.time.Duration;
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
                configuration.nodes().stream().map(node -> node(configuration, node)).toList();
        table.row("Nodes", String.join(", ", nodes));
        table.rows("Links", configuration.media().stream().map(ConfigSummary::medium).toList());
        table.row("Timing", timing(configuration.timing()));
        table.row("Failback", failback(configuration));
        table.row(
                "Fence device",
                ConfigText.visible(
                        configuration.fencing().method().map(FenceMethod::name).orElse("none")));
        if (nodes.size() > 1) {
            table.row("Guarantee", configuration.guarantee().description());
        }
        table.rows("Groups", configuration.groups().stream().map(ConfigSummary::group).toList());
        table.rows("Health checks", checks(configuration.health()));
        configuration
                .daemon()
                .metrics()
                .ifPresent(at -> table.row("Metrics", "http://" + at + "/metrics"));
        return List.copyOf(table.lines);
    }

    private void row(String label, String value) {
        lines.add("%-15s%s".formatted(label, value));
    }

    private void rows(String label, List<String> values) {
        row(label, values.isEmpty() ? "none" : values.getFirst());
        values.stream().skip(1).forEach(value -> row("", value));
    }

    private static String node(Configuration configuration, NodeName node) {
        return ConfigText.visible(node.text())
                + (node.equals(configuration.self()) ? " (this node)" : "")
                + (configuration.quorum().witnesses().contains(node) ? " (witness)" : "");
    }

    private static String medium(MediumConfig medium) {
        return ConfigText.visible(Explanation.medium(medium).replaceFirst("^link ", ""));
    }

    /** As in haresources: the nodes in order of preference, then the resources. */
    private static String group(Group group) {
        List<String> nodes = group.order().stream().map(NodeName::text).toList();
        List<String> resources = group.resources().stream().map(Resource::text).toList();
        return ConfigText.visible(String.join(",", nodes) + ": " + String.join(" ", resources));
    }

    private static String timing(Timing timing) {
        return "keepalive %s, warntime %s, deadtime %s, initdead %s"
                .formatted(
                        time(timing.keepalive()),
                        time(timing.warntime()),
                        time(timing.deadtime()),
                        time(timing.initdead()));
    }

    private static String failback(Configuration configuration) {
        String mode = configuration.failback().name().toLowerCase(Locale.ROOT);
        if (configuration.failback() == Failback.OFF) {
            return mode;
        }
        HealthConfig health = configuration.health();
        return mode
                + (health.preemptDelay().isPositive()
                        ? ", after " + time(health.preemptDelay())
                        : "")
                + health.failbackWindow()
                        .map(window -> ", between " + window.description())
                        .orElse("");
    }

    private static List<String> checks(HealthConfig health) {
        return Stream.concat(
                        health.monitors().stream().map(ConfigSummary::monitor),
                        health.watches().stream().map(it -> "track " + it.check().name().text()))
                .map(ConfigText::visible)
                .toList();
    }

    private static String monitor(Monitor monitor) {
        return "monitor " + monitor.resource().map(Resource::text).orElse(monitor.group().text());
    }

    private static String time(Duration time) {
        return ConfigText.duration(time.toMillis());
    }
}
