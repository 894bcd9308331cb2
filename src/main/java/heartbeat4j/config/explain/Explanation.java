package heartbeat4j.config.explain;

import static heartbeat4j.config.model.ConfigText.formatDuration;

import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.ListenAddress;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.config.model.PublicNames;
import heartbeat4j.config.secrets.MessageMasker;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.ResourceTimeout;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Describes a configuration for {@code ha check --verbose}; derived defaults are marked. */
public final class Explanation {
  private final Configuration configuration;
  private final AgentTimeouts agents;

  private Explanation(Configuration configuration, AgentTimeouts agents) {
    this.configuration = configuration;
    this.agents = agents;
  }

  /** The full description, one statement per line. */
  public static List<String> of(Configuration configuration, AgentTimeouts agents) {
    return new Explanation(configuration, agents).lines();
  }

  /** The description without what OCF agents advertise. */
  public static List<String> of(Configuration configuration) {
    return of(configuration, AgentTimeouts.NONE);
  }

  /** The description for a user who may not read authkeys. */
  public static List<String> withoutKeys(Configuration configuration, AgentTimeouts agents) {
    Explanation explanation = new Explanation(configuration, agents);
    String keys = explanation.describeKeys();
    return explanation.lines().stream().filter(line -> !line.equals(keys)).toList();
  }

  private List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "nodes: "
            + ConfigText.printable(String.join(", ", nodeNames(configuration.nodes())))
            + "; this node is "
            + ConfigText.printable(configuration.self().text()));
    lines.addAll(describeMedia());
    lines.addAll(describeTiming(configuration.timing()));
    lines.add("auto_failback: " + describeFailback());
    describeGroupMoves().ifPresent(lines::add);
    describeIpfail().ifPresent(lines::add);
    lines.add(describeKeys());
    lines.add(describeFencing());
    if (configuration.fencing().waitForAll()) {
      lines.add(
          "wait_for_all: a starting daemon starts nothing until every peer has sent a"
              + " heartbeat or is confirmed off, unless the cluster already runs");
    }
    lines.add(describeStopFailure());
    lines.addAll(LeaseExplanation.of(configuration));
    lines.add(LeaseExplanation.describeRestart(configuration));
    lines.add("virtual IPs: " + configuration.addressRules());
    HealthExplanation.describeLinkTracking(configuration).ifPresent(lines::add);
    lines.add(describeQuorum());
    if (configuration.nodes().size() > 1) {
      lines.add("guarantee: " + configuration.guarantee().describe(configuration.nodes().size()));
    }
    DampingAndTiebreakerExplanation.of(configuration).forEach(lines::add);
    configuration.daemon().watchdog().ifPresent(device -> lines.add(describeWatchdog(device)));
    configuration
        .respawnedPrograms()
        .forEach(client -> lines.add(describeRespawnedProgram(client)));
    lines.addAll(describeGroups());
    for (var it : configuration.databases()) {
      lines.add(
          ("replication " + it.resource().name() + " alone=" + (it.alone() ? "yes" : "no"))
              + (" timeout=" + ValueParser.formatDuration(it.timeout()))
              + (" rewind="
                  + (it.rewind() ? "yes" : "no")
                  + " interface="
                  + it.networkInterface()));
    }
    lines.addAll(describeTimeouts());
    lines.addAll(describeAdvertisedTimeouts());
    lines.addAll(HealthExplanation.of(configuration, agents));
    configuration.daemon().metrics().ifPresent(address -> lines.addAll(describeMetrics(address)));
    return lines.stream()
        .map(configuration.labels()::applyTo)
        .map(MessageMasker::maskByContext)
        .toList();
  }

  private List<String> describeMetrics(ListenAddress address) {
    List<String> lines = new ArrayList<>();
    lines.add("metrics: http://%s serves /metrics and /health".formatted(address));
    PublicNames.ofGroups(configuration.groups())
        .forEach((group, name) ->
            lines.add(
                "metrics: /owner/%s is group %s".formatted(name, ConfigText.printable(group))));
    return lines;
  }

  private static List<String> nodeNames(List<NodeName> nodes) {
    return nodes.stream().map(NodeName::text).toList();
  }

  private List<String> describeMedia() {
    return configuration.media().stream()
        .map(Explanation::describeMedium)
        .map(ConfigText::printable)
        .toList();
  }

  private static String describeMedium(MediumConfig medium) {
    return describeMedium(medium, "link ");
  }

  /** The label precedes a heartbeat link, but not a ping node. */
  static String describeMedium(MediumConfig medium, String linkLabel) {
    return switch (medium) {
      case MediumConfig.Bcast m ->
          linkLabel + m.networkInterface() + ": broadcast, port " + m.port();
      case MediumConfig.Ucast m ->
          linkLabel
              + "%s: to %s, port %d"
                  .formatted(m.networkInterface(), describeUcastHost(m), m.port());
      case MediumConfig.Mcast m ->
          linkLabel
              + "%s: multicast group %s, port %d"
                  .formatted(m.networkInterface(), m.group().getHostAddress(), m.port());
      case MediumConfig.Ucast6 m ->
          linkLabel
              + "%s: to %s, port %d"
                  .formatted(m.networkInterface(), m.address().getHostAddress(), m.port());
      case MediumConfig.Mcast6 m ->
          linkLabel
              + "%s: multicast group %s, port %d"
                  .formatted(m.networkInterface(), m.group().getHostAddress(), m.port());
      case MediumConfig.Serial m ->
          linkLabel + "%s: serial line at %d baud".formatted(m.device(), m.baud());
      case MediumConfig.Ping m -> describePingNode(m.host());
      case MediumConfig.PingGroup m ->
          "ping group %s: reachable if any of its hosts replies: %s"
              .formatted(m.name(), String.join(", ", m.hosts()));
      case MediumConfig.Ping6 m -> describePingNode(m.host());
    };
  }

  private static String describePingNode(String host) {
    return "ping node: " + host;
  }

  private static String describeUcastHost(MediumConfig.Ucast ucast) {
    String address = ucast.address().map(it -> it.getHostAddress()).orElse("not resolved");
    return ucast.host().equals(address) ? address : ucast.host() + " (" + address + ")";
  }

  private List<String> describeTiming(Timing timing) {
    return List.of(
        describeTime(Directive.KEEPALIVE, timing.keepalive(), "interval between heartbeats"),
        describeTime(
            Directive.WARNTIME, timing.warntime(), "silence after which a warning is logged"),
        describeTime(
            Directive.DEADTIME, timing.deadtime(), "silence after which a node is declared dead"),
        describeTime(Directive.INITDEAD, timing.initdead(), "deadtime while this node starts"));
  }

  private String describeTime(Directive directive, Duration duration, String meaning) {
    return "%s %s%s: %s"
        .formatted(directive, formatDuration(duration), defaultValueSuffix(directive), meaning);
  }

  private String defaultValueSuffix(Directive directive) {
    if (configuration.explicitDirectives().contains(directive)) {
      return "";
    }
    boolean derived = directive == Directive.WARNTIME || directive == Directive.INITDEAD;
    return derived ? " (from deadtime)" : " (default)";
  }

  private String describeFailback() {
    return switch (configuration.failback()) {
      case ON ->
          "on: a group fails back "
              + HealthExplanation.describeFailbackCondition(configuration.health());
      case OFF -> "off: a group stays where it is until that node fails or hands over";
      case LEGACY ->
          "legacy: a group fails back by the Heartbeat 1 protocol; between two"
              + " heartbeat4j nodes "
              + HealthExplanation.describeFailbackCondition(configuration.health());
    };
  }

  /** Empty unless there are several nodes and several groups. */
  private Optional<String> describeGroupMoves() {

    if (configuration.nodes().size() < 2 || configuration.groups().size() < 2) {
      return Optional.empty();
    }
    if (configuration.groups().stream().map(Group::preferredNode).distinct().count()
        == configuration.groups().size()) {
      return Optional.of(
          "groups_move %s: no effect, because each group prefers a different node"
              .formatted(configuration.groupMoves() == GroupMoves.ALONE ? "alone" : "together"));
    }
    boolean pair = configuration.nodes().size() == 2;
    return Optional.of(
        switch (configuration.groupMoves()) {
          case ALONE ->
              pair
                  ? "groups_move alone: each group moves independently"
                  : "groups_move alone: the groups of a dead node are spread over the others";
          case LINKED ->
              "groups_move (default): the groups of a node fail over together;"
                  + " ha move and checks with groups= move single groups";
          case TOGETHER, AS_HEARTBEAT ->
              pair
                  ? "groups_move together: all groups of a node move as one"
                  : "groups_move together: the groups of a dead node move to the next node";
        });
  }

  private Optional<String> describeIpfail() {
    String effect = "groups move to the node that reaches more ping nodes";
    return switch (configuration.ipfailMode()) {
      case NOT_ASKED_FOR -> Optional.empty();
      case BUILT_IN -> Optional.of("ipfail: %s; built in, no program is started".formatted(effect));
      case OFF_IN_LEGACY -> Optional.of("ipfail: off, as always with auto_failback legacy");
    };
  }

  private String describeKeys() {
    return "packets are signed with key %d (%s); %d key(s) are accepted"
        .formatted(
            configuration.keys().signingKeyNumber(),
            configuration.keys().signingKey().method().keyword(),
            configuration.keys().keys().size());
  }

  private String describeFencing() {
    return configuration
        .fencing()
        .method()
        .map(method ->
            "a dead node is fenced with %s before its groups are taken over%s"
                .formatted(ConfigText.printable(method.name()), describeFenceDelay()))
        .orElse("no fence device: a dead node's groups are taken over without fencing");
  }

  private String describeFenceDelay() {
    Duration delay = configuration.fencing().delay();
    return delay.isPositive() && configuration.nodes().size() == 2
        ? "; the node that runs fewer groups waits %s first".formatted(formatDuration(delay))
        : "";
  }

  private String describeStopFailure() {
    return switch (configuration.fencing().stopFailure()) {
      case REBOOT -> "if a stop fails: this node reboots immediately";
      case FENCE_ME -> "if a stop fails: this node asks a peer to fence it";
      case BLOCK ->
          "if a stop fails: the group stays blocked on this node until the resource stops";
    };
  }

  /** Describes what happens in a network partition. */
  private String describeQuorum() {
    int nodes = configuration.nodes().size();
    int majority = nodes / 2 + 1;
    if (nodes > 2) {
      return configuration.quorum().required()
          ? ("quorum: a node may own a group only while %d of %d members receive its"
                  + " heartbeats")
              .formatted(majority, nodes)
          : "quorum off: in a split brain, each partition runs all groups that it can";
    }
    return configuration.fencing().method().isPresent()
        ? "if the nodes lose contact, each fences the other before it takes over"
        : configuration.tiebreaker().isConfigured()
            ? "if the nodes lose contact, the tie-breaker decides"
            : "if the nodes lose contact, both run all groups (split brain); prevent"
                + " that with two independent links, a fence device, a tiebreaker"
                + " or a witness";
  }

  private String describeWatchdog(String device) {
    if (configuration.quorum().selfFence()) {
      if (configuration.quorum().isWitness(configuration.self())) {
        return "self_fence: this node is a witness and opens no watchdog";
      }
      return "self_fence: watchdog %s resets this node when it loses quorum"
              .formatted(ConfigText.printable(device))
          + " and cannot stop its groups in time";
    }
    return "watchdog %s resets this node when its heartbeat stops for about deadtime"
        .formatted(ConfigText.printable(device));
  }

  private static String describeRespawnedProgram(Configuration.Client client) {
    return "program %s is kept running as user %s%s"
        .formatted(
            ConfigText.printable(MessageMasker.maskCommand(client.command())),
            client.user(),
            client.failfast() ? "; this node reboots when it fails" : "");
  }

  private List<String> describeGroups() {
    if (configuration.groups().isEmpty()) {
      return List.of("no resource group");
    }
    return configuration.groups().stream().map(Explanation::describeGroup).toList();
  }

  private static String describeGroup(Group group) {
    List<String> resources =
        group.resources().stream().map(r -> ConfigText.printable(r.text())).toList();
    return "group %s prefers %s: %s"
        .formatted(
            ConfigText.printable(group.name().text()),
            ConfigText.printable(String.join(", then ", nodeNames(group.order()))),
            String.join(", ", resources));
  }

  private List<String> describeTimeouts() {
    ScriptLimits limits = agents.raise(configuration);
    return resourcesWithTimeouts(limits).stream()
        .map(resource ->
            "timeouts of %s: start %s, stop %s"
                .formatted(
                    ConfigText.printable(resource.text()),
                    ValueParser.formatDuration(limits.timeoutFor(resource, Verb.START)),
                    ValueParser.formatDuration(limits.timeoutFor(resource, Verb.STOP))))
        .toList();
  }

  private List<String> describeAdvertisedTimeouts() {
    return configuration.groups().stream()
        .flatMap(group -> group.resources().stream())
        .distinct()
        .filter(resource -> agents.advertised(resource, Verb.STOP).isPresent())
        .map(resource ->
            "the agent of %s needs: start %s, stop %s, monitor %s"
                .formatted(
                    ConfigText.printable(resource.text()),
                    formatAdvertised(resource, Verb.START),
                    formatAdvertised(resource, Verb.STOP),
                    formatAdvertised(resource, Verb.STATUS)))
        .toList();
  }

  private String formatAdvertised(Resource resource, Verb verb) {
    return ValueParser.formatDuration(agents.advertised(resource, verb).orElseThrow());
  }

  private static List<Resource> resourcesWithTimeouts(ScriptLimits limits) {
    return limits.timeouts().stream().map(ResourceTimeout::resource).distinct().toList();
  }

  /** The main settings as values for JSON output. */
  public static Map<String, Object> jsonValues(Configuration configuration) {
    Timing timing = configuration.timing();
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("self", configuration.self().text());
    values.put("nodes", nodeNames(configuration.nodes()));
    values.put("media", configuration.media().stream().map(Explanation::describeMedium).toList());
    values.put("keepalive_ms", timing.keepalive().toMillis());
    values.put("warntime_ms", timing.warntime().toMillis());
    values.put("deadtime_ms", timing.deadtime().toMillis());
    values.put("initdead_ms", timing.initdead().toMillis());
    if (configuration.nodes().size() > 1) {
      TakeoverTimes times = new TakeoverTimes(configuration);
      values.put("takeover_ms", times.takeover().toMillis());
      times.stop().ifPresent(it -> values.put("time_to_stop_ms", it.toMillis()));
    }
    values.put("auto_failback", configuration.failback().name().toLowerCase(Locale.ROOT));
    values.put("guarantee", configuration.guarantee().name().toLowerCase(Locale.ROOT));
    values.put(
        "groups",
        configuration.groups().stream()
            .map(it -> groupJsonValues(it, configuration.labels()))
            .toList());
    values.put("resource_timeouts", timeoutJsonValues(configuration.limits()));
    values.put("parameters", configuration.parameters());
    return values;
  }

  private static Map<String, Object> groupJsonValues(Group group, GroupLabels labels) {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("name", group.name().text());
    labels.labelOf(group.name().text()).ifPresent(it -> values.put("label", it));
    values.put("node", group.preferredNode().text());
    values.put("resources", group.resources().stream().map(Resource::text).toList());
    return values;
  }

  private static List<Map<String, Object>> timeoutJsonValues(ScriptLimits limits) {
    List<Map<String, Object>> all = new ArrayList<>();
    for (Resource resource : resourcesWithTimeouts(limits)) {
      Map<String, Object> values = new LinkedHashMap<>();
      values.put("resource", resource.text());
      values.put("start_ms", limits.timeoutFor(resource, Verb.START).toMillis());
      values.put("stop_ms", limits.timeoutFor(resource, Verb.STOP).toMillis());
      all.add(values);
    }
    return all;
  }
}
