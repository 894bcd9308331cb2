package heartbeat4j.config.hacf;

import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.FenceAgentApi;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.config.model.FenceMethod.AgentCall;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.core.Durations;
import heartbeat4j.core.NodeName;
import heartbeat4j.diagnostics.Problems.Place;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses and checks the {@code fence_agent} lines of ha.cf; no message shows a password. */
final class FenceAgentParser {
    private static final String VALIDATE = "validate-all";
    private static final int READABLE_BY_OTHERS = 0004;

    private final ConfigDraft draft;
    private final Map<NodeName, Place> places = new LinkedHashMap<>();
    private final Map<NodeName, AgentCall> calls = new LinkedHashMap<>();
    private Duration limit = Duration.ZERO;

    FenceAgentParser(ConfigDraft draft) {
        this.draft = draft;
    }

    /**
     * Parses one line.
     *
     * @param words the arguments after the timeout
     */
    void add(Place place, Duration timeout, List<String> words) {
        if (words.size() < 2
                || (words.get(0) + words.get(1)).contains("=")
                || !NodeName.isValid(ConfigText.lowerCase(words.getFirst()))) {
            place.error("fence_agent needs \"[timeout=60s] NODE AGENT [NAME=VALUE ...]\"");
            return;
        }
        NodeName node = new NodeName(ConfigText.lowerCase(words.getFirst()));
        if (places.putIfAbsent(node, place) != null) {
            place.error("fence_agent: duplicate line for %s; keep one", node);
            return;
        }
        Optional<Map<String, String>> options = options(place, words.subList(2, words.size()));
        Optional<String> agent = agent(place, words.get(1));
        if (options.isPresent() && agent.isPresent()) {
            keep(place, node, new AgentCall(agent.get(), options.get()));
            limit = Durations.longer(limit, timeout);
            draft.fence = Optional.of(new FenceMethod.Agents(calls, limit));
        }
    }

    private static Optional<Map<String, String>> options(Place place, List<String> words) {
        Map<String, String> options = new LinkedHashMap<>();
        for (int i = 0; i < words.size(); i++) {
            String[] pair = words.get(i).split("=", 2);
            if (pair.length < 2 || !pair[0].matches("[a-z][a-z0-9_-]*")) {
                place.error("fence_agent: option %d is not NAME=VALUE without spaces", i + 1);
                return Optional.empty();
            }
            options.put(pair[0], pair[1]);
        }
        // Any other action would report success for a node that still runs.
        if (!options.getOrDefault("action", "off").matches("reboot|off")) {
            place.error("fence_agent: action must be reboot or off");
            return Optional.empty();
        }
        if (options.containsKey("help") || options.containsKey("version")) {
            place.error("fence_agent: with help= or version= the agent fences nothing; remove it");
            return Optional.empty();
        }
        return Optional.of(options);
    }

    private Optional<String> agent(Place place, String name) {
        String path = name.startsWith("/") ? name : "/usr/sbin/" + name;
        if (draft.hostFacts.filesAreKnown()
                && draft.hostFacts.file(path) == HostFacts.FileKind.MISSING) {
            place.error(
                    "fence_agent: there is no %s; install the package fence-agents, or correct the"
                            + " name",
                    ConfigText.quoted(path));
            return Optional.empty();
        }
        return Optional.of(path)
                .filter(it -> FenceDirectiveParser.isSafe(draft, place, Directive.FENCE_AGENT, it));
    }

    private void keep(Place place, NodeName node, AgentCall call) {
        calls.forEach(
                (other, same) -> {
                    if (same.equals(call)) {
                        place.error(
                                "fence_agent: %s has the same options as %s, so the wrong node"
                                        + " would be fenced; give each its own ip= or plug=",
                                node, other);
                    }
                });
        calls.put(node, call);
        if (call.options().getOrDefault("method", "").equalsIgnoreCase("cycle")) {
            place.warn(
                    "fence_agent: method=cycle may succeed before the node is off, and fails if it"
                            + " is off already; remove it");
        }
        draft.hostFacts
                .agentInterface(call.agent(), List.of("-o", "metadata"))
                .ifPresent(declared -> validate(place, new FenceAgentApi(node, call, declared)));
        boolean readable =
                draft.hostFacts
                        .entry(draft.hostFacts.directory() + "/" + draft.file)
                        .filter(it -> it.isFile() && (it.mode() & READABLE_BY_OTHERS) != 0)
                        .isPresent();
        if (readable && !call.secrets().isEmpty()) {
            place.warn("fence_agent: every user can read this password; run \"chmod 600 ha.cf\"");
        }
    }

    /** The daemon parses without metadata, so these findings never keep it from starting. */
    private void validate(Place place, FenceAgentApi api) {
        Optional<String> refusal = api.refusal();
        if (refusal.isPresent()) {
            place.error("fence_agent: %s", refusal.get());
            return;
        }
        compare(place, api.call(), api.declared());
        String agent = ConfigText.visible(api.call().agent());
        // The agent knows better than its metadata which options replace each other.
        if (!api.declared().actions().contains(VALIDATE)) {
            for (String name : api.missingOptions()) {
                place.warn(
                        "fence_agent: %s requires the option %s; add it",
                        agent, ConfigText.quoted(name));
            }
            return;
        }
        Optional<String> output =
                draft.hostFacts.agentFailure(api.call().agent(), api.input(VALIDATE));
        if (output.isPresent()) {
            String cause = ConfigText.visible(api.error(output.get()));
            place.warn(
                    "fence_agent: %s rejects the options for %s%s; correct them",
                    agent, api.node(), cause.isEmpty() ? "" : " (" + cause + ")");
        }
    }

    /**
     * The agent ignores an unknown option, and rejects an unknown action only when it is needed.
     */
    private static void compare(Place place, AgentCall call, AgentInterface declared) {
        String action = call.options().getOrDefault("action", "reboot");
        if (!declared.actions().contains(action)) {
            place.warn(
                    "fence_agent: %s has no action %s, so fencing fails; it has: %s",
                    ConfigText.visible(call.agent()), action, String.join(" ", declared.actions()));
        }
        List<String> known = declared.names();
        for (String name : call.options().keySet()) {
            if (!known.contains(name.replace('-', '_'))) {
                place.warn(
                        "fence_agent: %s has no option %s%s",
                        ConfigText.visible(call.agent()),
                        ConfigText.quoted(name),
                        ConfigText.didYouMean(name, known));
            }
        }
    }

    /** Checks, after the whole file is parsed, that the lines match the nodes. */
    void finish() {
        if (places.isEmpty()) {
            return;
        }
        places.forEach(
                (node, place) -> {
                    if (!draft.nodes.contains(node)) {
                        place.error("fence_agent: %s is not a node of ha.cf", node);
                    }
                });
        calls.forEach((node, call) -> checkDelay(places.get(node), call));
        List<NodeName> missing = new ArrayList<>(draft.nodes);
        missing.removeIf(node -> places.containsKey(node) || draft.witnesses.contains(node));
        for (NodeName node : missing) {
            draft.placeOf(Directive.FENCE_AGENT)
                    .error("fence_agent: %s could not be fenced; add a line for it", node);
        }
    }

    private void checkDelay(Place place, AgentCall call) {
        String delay = call.options().getOrDefault("delay", "");
        // The standard agents sleep one second longer than requested.
        if (delay.matches("0*[1-9]\\d{0,17}") && Long.parseLong(delay) + 1 >= limit.toSeconds()) {
            place.warn(
                    "fence_agent: delay=%s uses up the timeout of %s, so every attempt is killed;"
                            + " use fence_delay instead, or raise timeout=",
                    delay, ConfigText.duration(limit.toMillis()));
        }
    }
}
