package heartbeat4j.config;

import heartbeat4j.config.hacf.ConfigDraft;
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
import heartbeat4j.config.model.FenceConfig;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.PingNodes;
import heartbeat4j.core.policy.Quorum;
import heartbeat4j.core.policy.ResourceTimeout;
import heartbeat4j.core.policy.ScriptLimits;
import heartbeat4j.core.policy.StopFailure;
import heartbeat4j.core.policy.Tiebreaker;
import heartbeat4j.core.policy.Timing;
import heartbeat4j.core.resource.Group;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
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

    private ConfigurationFactory(ConfigDraft draft) {
        this.draft = draft;
    }

    static Configuration of(
            ConfigDraft draft,
            AuthKeys keys,
            List<Group> groups,
            HealthConfig health,
            List<ResourceTimeout> timeouts) {
        return new ConfigurationFactory(draft).configuration(keys, groups, health, timeouts);
    }

    private Configuration configuration(
            AuthKeys keys,
            List<Group> groups,
            HealthConfig health,
            List<ResourceTimeout> timeouts) {
        return new Configuration(
                draft.self,
                List.copyOf(draft.nodes),
                draft.media,
                timing(),
                pings(),
                draft.failback,
                draft.numbers.get("udpport"),
                draft.numbers.get("hopfudge"),
                logging(),
                wire(),
                daemon(),
                draft.clients,
                apiauth(),
                fencing(),
                draft.env,
                keys,
                groups,
                groupMoves(groups),
                draft.guarantee(),
                limits(timeouts),
                addressRules(),
                new Quorum(
                        !"off".equals(draft.parameters.get("quorum")),
                        List.copyOf(draft.witnesses),
                        "watchdog".equals(draft.parameters.get("self_fence"))),
                draft.lease,
                draft.flaps,
                new Tiebreaker(List.copyOf(draft.tiebreakers)),
                health,
                draft.parameters,
                draft.places.keySet());
    }

    private GroupMoves groupMoves(List<Group> groups) {
        return Optional.ofNullable(draft.parameters.get("groups_move"))
                .map(word -> GroupMoves.valueOf(word.toUpperCase(Locale.ROOT)))
                .orElseGet(() -> GroupMoves.defaultFor(draft.nodes.size(), groups));
    }

    private Duration millis(String name) {
        return Duration.ofMillis(draft.millis.get(name));
    }

    private Timing timing() {
        return new Timing(
                millis("keepalive"),
                millis("warntime"),
                millis("deadtime"),
                millis("initdead"),
                Duration.ofMillis(draft.numbers.get("max_rexmit_delay")));
    }

    private PingNodes pings() {
        Set<String> groups = new HashSet<>();
        for (MediumConfig medium : draft.media) {
            if (medium instanceof MediumConfig.PingGroup group) {
                groups.add(ConfigText.lowerCase(group.name()));
            }
        }
        List<PingNodes.PingNode> nodes = new ArrayList<>();
        draft.pingNodes.forEach(
                (name, before) ->
                        nodes.add(
                                new PingNodes.PingNode(
                                        NodeName.of(name),
                                        groups.contains(name) ? PingNodes.GROUP : PingNodes.HOST,
                                        before)));
        boolean asked = draft.clients.stream().anyMatch(Client::ipfail);
        return new PingNodes(nodes, millis("deadping"), asked && draft.failback != Failback.LEGACY);
    }

    private Optional<String> parameter(String name) {
        return Optional.ofNullable(draft.parameters.get(name));
    }

    private Logging logging() {
        return new Logging(
                parameter("logfacility").filter(facility -> !facility.equals("none")),
                draft.occurred("logfile") ? parameter("logfile") : Optional.empty(),
                draft.occurred("debugfile") ? parameter("debugfile") : Optional.empty(),
                Optional.ofNullable(draft.booleans.get("use_logd")),
                draft.numbers.get("debug"),
                draft.booleans.get("log_badpack"));
    }

    private Wire wire() {
        return new Wire(
                MessageFormat.valueOf(upper("msgfmt")),
                Compression.valueOf(upper("compression")),
                draft.numbers.get("compression_threshold"),
                draft.booleans.get("traditional_compression"));
    }

    private String upper(String name) {
        return draft.parameters.get(name).toUpperCase(Locale.ROOT);
    }

    private Daemon daemon() {
        Integer priority = draft.numbers.get("rtprio");
        return new Daemon(
                Source.valueOf(upper("uuidfrom")),
                Source.valueOf(upper("hbgenmethod")),
                draft.booleans.get("realtime"),
                priority == null ? OptionalInt.empty() : OptionalInt.of(priority),
                parameter("watchdog"),
                draft.metrics);
    }

    /** An apiauth line for a built-in client replaces that client's default permission. */
    private Map<String, ApiPermission> apiauth() {
        Map<String, ApiPermission> all = new LinkedHashMap<>(API_BUILT_IN);
        all.putAll(draft.apiauth);
        return all;
    }

    private ScriptLimits limits(List<ResourceTimeout> timeouts) {
        ScriptLimits defaults = ScriptLimits.DEFAULT;
        Long limit = draft.millis.get("script_timeout");
        Duration script = limit == null ? defaults.start() : Duration.ofMillis(limit);
        return new ScriptLimits(
                script,
                limit == null ? defaults.stop() : script,
                defaults.status(),
                stopRetries(defaults.stopRetries()),
                defaults.stopRetryDelay(),
                timeouts);
    }

    private FenceConfig fencing() {
        Long delay = draft.millis.get("fence_delay");
        return new FenceConfig(
                draft.fence,
                delay == null ? FenceConfig.defaultDelay(draft.fence) : Duration.ofMillis(delay),
                stopFailure());
    }

    /** Defaults to a reboot, as in Heartbeat, if a fence device or watchdog can enforce it. */
    private StopFailure stopFailure() {
        boolean surely = draft.fence.isPresent() || draft.occurred("watchdog");
        return parameter("on_stop_failure")
                .map(word -> StopFailure.valueOf(upper("on_stop_failure").replace('-', '_')))
                .orElse(surely ? StopFailure.REBOOT : StopFailure.BLOCK);
    }

    private AddressRules addressRules() {
        boolean take = parameter("address_conflict").filter("take"::equals).isPresent();
        boolean any = parameter("dual_stack").filter("any"::equals).isPresent();
        return new AddressRules(
                orOff("address_probe", AddressRules.defaultProbe(millis("deadtime"))),
                take ? AddressRules.Conflict.TAKE : AddressRules.Conflict.REFUSE,
                any ? AddressRules.Families.ANY : AddressRules.Families.ALL,
                orOff("announce_refresh", AddressRules.REFRESH_DEFAULT));
    }

    /** The duration of a directive that also accepts {@code off}; empty for off. */
    private Optional<Duration> orOff(String name, Duration defaults) {
        if (parameter(name).filter("off"::equals).isPresent()) {
            return Optional.empty();
        }
        Long millis = draft.millis.get(name);
        return Optional.of(millis == null ? defaults : Duration.ofMillis(millis));
    }

    private int stopRetries(int defaults) {
        String text = draft.env.get("STOPRETRYMAX");
        if (text == null) {
            return defaults;
        }
        int retries = ValueParser.integer(text).value();
        return retries <= 0 ? STOP_RETRIES_MAX : Math.min(retries, STOP_RETRIES_MAX);
    }
}
