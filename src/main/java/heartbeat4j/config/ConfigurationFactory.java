package heartbeat4j.config;

import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.hacf.ScalarValues;
import heartbeat4j.config.model.AddressRules;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Configuration.ApiPermission;
import heartbeat4j.config.model.Configuration.Client;
import heartbeat4j.config.model.Configuration.Compression;
import heartbeat4j.config.model.Configuration.Daemon;
import heartbeat4j.config.model.Configuration.Logging;
import heartbeat4j.config.model.Configuration.MessageFormat;
import heartbeat4j.config.model.Configuration.Source;
import heartbeat4j.config.model.Configuration.Wire;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.FenceConfig;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.config.model.ReplicatedDatabase;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.PingNodes;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Quorum;
import heartbeat4j.protocol.model.policy.ResourceTimeout;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.policy.StopFailure;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupLabels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds the {@link Configuration} from a draft that has no errors. */
final class ConfigurationFactory {
  /** Stands for "unlimited": twelve days at one attempt per second. */
  static final int STOP_RETRIES_MAX = 1_000_000;

  private static final Map<String, ApiPermission> API_BUILT_IN = new LinkedHashMap<>();

  static {
    API_BUILT_IN.put("ipfail", new ApiPermission(List.of("hacluster"), List.of()));
    API_BUILT_IN.put("ccm", new ApiPermission(List.of("hacluster"), List.of()));
    API_BUILT_IN.put("ping", new ApiPermission(List.of(), List.of("haclient")));
    API_BUILT_IN.put("lha-snmpagent", new ApiPermission(List.of("root"), List.of()));
    API_BUILT_IN.put("anon", new ApiPermission(List.of("root"), List.of("haclient")));
  }

  private final ConfigDraft draft;
  private final ScalarValues scalars;

  private ConfigurationFactory(ConfigDraft draft) {
    this.draft = draft;
    this.scalars = draft.scalars;
  }

  static Configuration of(
      ConfigDraft draft,
      AuthKeys keys,
      List<Group> groups,
      GroupLabels labels,
      HealthConfig health,
      List<ResourceTimeout> timeouts,
      List<ReplicatedDatabase> databases) {
    return new ConfigurationFactory(draft).build(keys, groups, labels, health, timeouts, databases);
  }

  private Configuration build(
      AuthKeys keys,
      List<Group> groups,
      GroupLabels labels,
      HealthConfig health,
      List<ResourceTimeout> timeouts,
      List<ReplicatedDatabase> databases) {
    return new Configuration(
        buildPolicy(groups, health, timeouts),
        draft.media,
        scalars.number(Directive.UDPPORT).orElseThrow(),
        buildLogSettings(),
        buildWireSettings(),
        buildDaemonSettings(),
        draft.clients,
        buildApiPermissions(),
        buildFenceConfig(),
        draft.env,
        keys,
        labels,
        draft.exclusionGuarantee(),
        buildAddressRules(),
        health,
        databases,
        scalars.textsByKeyword(),
        draft.explicitDirectives());
  }

  private Policy buildPolicy(
      List<Group> groups, HealthConfig health, List<ResourceTimeout> timeouts) {
    return Policy.builder(draft.self, List.copyOf(draft.nodes), buildTiming())
        .links(draft.media.stream().flatMap(it -> it.link().stream()).distinct().toList())
        .groups(groups)
        .failback(draft.failback)
        .limits(buildScriptLimits(timeouts))
        .hopfudge(scalars.number(Directive.HOPFUDGE).orElseThrow())
        .pings(buildPingNodes())
        .quorum(buildQuorum())
        .fencing(buildFenceConfig().rules())
        .lease(draft.lease)
        .flaps(draft.flaps)
        .tiebreaker(new Tiebreaker(List.copyOf(draft.tiebreakers)))
        .health(health.rules())
        .probesAddresses(buildAddressRules().probe().isPresent())
        .moves(groupMovePolicy(groups))
        .build();
  }

  private Quorum buildQuorum() {
    return new Quorum(
        !scalars.isSetTo(Directive.QUORUM, "off"),
        List.copyOf(draft.witnesses),
        scalars.isSetTo(Directive.SELF_FENCE, "watchdog"));
  }

  private GroupMoves groupMovePolicy(List<Group> groups) {
    return scalars
        .enumValue(Directive.GROUPS_MOVE, GroupMoves.class)
        .orElseGet(() -> GroupMoves.defaultFor(draft.nodes.size(), groups));
  }

  private Timing buildTiming() {
    return new Timing(
        scalars.duration(Directive.KEEPALIVE).orElseThrow(),
        scalars.duration(Directive.WARNTIME).orElseThrow(),
        scalars.duration(Directive.DEADTIME).orElseThrow(),
        scalars.duration(Directive.INITDEAD).orElseThrow(),
        Duration.ofMillis(scalars.number(Directive.MAX_REXMIT_DELAY).orElseThrow()));
  }

  private PingNodes buildPingNodes() {
    Set<String> groups = new HashSet<>();
    for (MediumConfig medium : draft.media) {
      if (medium instanceof MediumConfig.PingGroup group) {
        groups.add(ConfigText.lowerCase(group.name()));
      }
    }
    List<PingNodes.PingNode> nodes = new ArrayList<>();
    draft.pingNodes.forEach((name, precedingNodes) ->
        nodes.add(
            new PingNodes.PingNode(
                NodeName.of(name),
                groups.contains(name) ? PingNodes.GROUP : PingNodes.HOST,
                precedingNodes)));
    boolean ipfailRequested = draft.clients.stream().anyMatch(Client::isIpfail);
    return new PingNodes(
        nodes,
        scalars.duration(Directive.DEADPING).orElseThrow(),
        ipfailRequested && draft.failback != Failback.LEGACY);
  }

  private Logging buildLogSettings() {
    return new Logging(
        scalars.text(Directive.LOGFACILITY).filter(facility -> !facility.equals("none")),
        draft.isSet(Directive.LOGFILE) ? scalars.text(Directive.LOGFILE) : Optional.empty(),
        draft.isSet(Directive.DEBUGFILE) ? scalars.text(Directive.DEBUGFILE) : Optional.empty(),
        scalars.bool(Directive.USE_LOGD),
        scalars.number(Directive.DEBUG).orElseThrow(),
        scalars.bool(Directive.LOG_BADPACK).orElseThrow());
  }

  private Wire buildWireSettings() {
    return new Wire(
        scalars.enumValue(Directive.MSGFMT, MessageFormat.class).orElseThrow(),
        scalars.enumValue(Directive.COMPRESSION, Compression.class).orElseThrow(),
        scalars.number(Directive.COMPRESSION_THRESHOLD).orElseThrow(),
        scalars.bool(Directive.TRADITIONAL_COMPRESSION).orElseThrow());
  }

  private Daemon buildDaemonSettings() {
    return new Daemon(
        scalars.enumValue(Directive.UUIDFROM, Source.class).orElseThrow(),
        scalars.enumValue(Directive.HBGENMETHOD, Source.class).orElseThrow(),
        scalars.bool(Directive.REALTIME).orElseThrow(),
        scalars.number(Directive.RTPRIO),
        scalars.text(Directive.WATCHDOG),
        draft.metrics);
  }

  /** An apiauth line for a built-in client replaces that client's default permission. */
  private Map<String, ApiPermission> buildApiPermissions() {
    Map<String, ApiPermission> all = new LinkedHashMap<>(API_BUILT_IN);
    all.putAll(draft.apiauth);
    return all;
  }

  private ScriptLimits buildScriptLimits(List<ResourceTimeout> timeouts) {
    ScriptLimits defaults = ScriptLimits.DEFAULT;
    Optional<Duration> limit = scalars.duration(Directive.SCRIPT_TIMEOUT);
    return new ScriptLimits(
        limit.orElse(defaults.start()),
        limit.orElse(defaults.stop()),
        defaults.status(),
        stopRetries(defaults.stopRetries()),
        defaults.stopRetryDelay(),
        timeouts);
  }

  private FenceConfig buildFenceConfig() {
    // Otherwise a fenced node that reboots without a link would fence the survivor.
    boolean isFencedPair = draft.fence.isPresent() && draft.nodes.size() == 2;
    return new FenceConfig(
        draft.fence,
        scalars
            .duration(Directive.FENCE_DELAY)
            .orElseGet(() -> FenceConfig.defaultDelay(draft.fence)),
        stopFailurePolicy(),
        scalars.bool(Directive.WAIT_FOR_ALL).orElse(isFencedPair),
        isFencedPair && !draft.isSet(Directive.WAIT_FOR_ALL),
        draft.exclusive.exclusivity());
  }

  /** Defaults to a reboot, as in Heartbeat, if a fence device or watchdog can enforce it. */
  private StopFailure stopFailurePolicy() {
    boolean enforceable = draft.fence.isPresent() || draft.isSet(Directive.WATCHDOG);
    return scalars
        .enumValue(Directive.ON_STOP_FAILURE, StopFailure.class)
        .orElse(enforceable ? StopFailure.REBOOT : StopFailure.BLOCK);
  }

  private AddressRules buildAddressRules() {
    boolean take = scalars.isSetTo(Directive.ADDRESS_CONFLICT, "take");
    boolean any = scalars.isSetTo(Directive.DUAL_STACK, "any");
    return new AddressRules(
        durationUnlessOff(
            Directive.ADDRESS_PROBE,
            AddressRules.defaultProbeDuration(scalars.duration(Directive.DEADTIME).orElseThrow())),
        take ? AddressRules.Conflict.TAKE : AddressRules.Conflict.REFUSE,
        any ? AddressRules.Families.ANY : AddressRules.Families.ALL,
        durationUnlessOff(Directive.ANNOUNCE_REFRESH, AddressRules.REFRESH_DEFAULT));
  }

  /** The duration of a directive that also accepts {@code off}; empty for off. */
  private Optional<Duration> durationUnlessOff(Directive directive, Duration defaultValue) {
    if (scalars.isSetTo(directive, "off")) {
      return Optional.empty();
    }
    return Optional.of(scalars.duration(directive).orElse(defaultValue));
  }

  private int stopRetries(int defaultValue) {
    String text = draft.env.get("STOPRETRYMAX");
    if (text == null) {
      return defaultValue;
    }
    int retries = ValueParser.parseInt(text).value();
    return retries <= 0 ? STOP_RETRIES_MAX : Math.min(retries, STOP_RETRIES_MAX);
  }
}
