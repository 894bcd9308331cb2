package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.FenceAgentApi;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.config.model.FenceMethod.AgentCall;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.NodeName;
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
  private final Map<NodeName, Duration> powerTimeouts = new LinkedHashMap<>();
  private Duration longestTimeout = Duration.ZERO;

  FenceAgentParser(ConfigDraft draft) {
    this.draft = draft;
  }

  /**
   * Parses one line.
   *
   * @param arguments the arguments after the timeout
   */
  void parseLine(Place place, Duration timeout, List<String> arguments) {
    if (arguments.size() < 2
        || (arguments.get(0) + arguments.get(1)).contains("=")
        || !NodeName.isValid(ConfigText.lowerCase(arguments.getFirst()))) {
      place.error("fence_agent needs \"[timeout=60s] NODE AGENT [NAME=VALUE ...]\"");
      return;
    }
    NodeName node = new NodeName(ConfigText.lowerCase(arguments.getFirst()));
    if (places.putIfAbsent(node, place) != null) {
      place.error("fence_agent: duplicate line for %s; keep one", node);
      return;
    }
    Optional<Map<String, String>> options =
        parseOptions(place, arguments.subList(2, arguments.size()));
    Optional<String> agent = resolveAgent(place, arguments.get(1));
    if (options.isPresent() && agent.isPresent()) {
      addAndCheckAgentCall(place, node, new AgentCall(agent.get(), options.get()));
      longestTimeout = Durations.longer(longestTimeout, timeout);
      draft.fence = Optional.of(new FenceMethod.Agents(calls, longestTimeout));
    }
  }

  private static Optional<Map<String, String>> parseOptions(Place place, List<String> arguments) {
    Map<String, String> options = new LinkedHashMap<>();
    for (int i = 0; i < arguments.size(); i++) {
      String[] pair = arguments.get(i).split("=", 2);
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

  private Optional<String> resolveAgent(Place place, String name) {
    String path = name.startsWith("/") ? name : "/usr/sbin/" + name;
    if (draft.hostFacts.areFilesKnown()
        && draft.hostFacts.fileKind(path) == HostFacts.FileKind.MISSING) {
      place.error(
          "fence_agent: there is no %s; install the package fence-agents, or correct the name",
          ConfigText.quoted(path));
      return Optional.empty();
    }
    return Optional.of(path)
        .filter(
            it -> FenceDirectiveParser.validateProgram(draft, place, Directive.FENCE_AGENT, it));
  }

  private void addAndCheckAgentCall(Place place, NodeName node, AgentCall call) {
    calls.forEach((other, otherCall) -> {
      if (otherCall.equals(call)) {
        place.error(
            "fence_agent: %s has the same options as %s, so the wrong node"
                + " would be fenced; give each its own ip= or plug=",
            node, other);
      }
    });
    calls.put(node, call);
    Optional<AgentInterface> metadata =
        draft.hostFacts.queryAgentMetadata(call.agent(), List.of("-o", "metadata"));
    var api = new FenceAgentApi(node, call, metadata.orElse(FenceAgentApi.UNDECLARED));
    if (api.cyclesPowerNeedlessly() && api.unsupportedAgentReason().isEmpty()) {
      place.warn(
          "fence_agent: method=cycle may succeed before the node is off, and fails if"
              + " it is off already; set method=onoff");
    }
    api.powerTimeout().ifPresent(it -> powerTimeouts.put(node, it));
    if (metadata.isPresent()) {
      validateAgentOptions(place, api);
    }
    boolean readable =
        draft
            .hostFacts
            .directoryEntry(draft.hostFacts.configDirectory() + "/" + draft.file)
            .filter(it -> it.isFile() && (it.mode() & READABLE_BY_OTHERS) != 0)
            .isPresent();
    if (readable && !call.secrets().isEmpty()) {
      place.warn("fence_agent: every user can read this password; run \"chmod 600 ha.cf\"");
    }
  }

  /** The daemon parses without metadata, so these findings never keep it from starting. */
  private void validateAgentOptions(Place place, FenceAgentApi api) {
    Optional<String> refusal = api.unsupportedAgentReason();
    if (refusal.isPresent()) {
      place.error("fence_agent: every attempt would end in an error: %s", refusal.get());
      return;
    }
    checkAgainstMetadata(place, api.call(), api.metadata());
    String agent = ConfigText.printable(api.call().agent());
    // Prefer the agent's validate-all action, because its metadata does not say which required
    // options can replace each other.
    if (!api.metadata().actions().contains(VALIDATE)) {
      for (String name : api.missingOptions()) {
        place.warn(
            "fence_agent: %s requires the option %s; add it", agent, ConfigText.quoted(name));
      }
      return;
    }
    Optional<String> output =
        draft.hostFacts.runAgentForError(api.call().agent(), api.buildStandardInput(VALIDATE));
    if (output.isPresent()) {
      String cause = ConfigText.printable(api.extractError(output.get()));
      place.warn(
          "fence_agent: %s rejects the options for %s%s; correct them",
          agent, api.node(), cause.isEmpty() ? "" : " (" + cause + ")");
    }
  }

  /**
   * Warns about an action or option that the agent does not declare. The agent itself would ignore
   * the option, and would reject the action only when a node must be fenced.
   */
  private static void checkAgainstMetadata(Place place, AgentCall call, AgentInterface metadata) {
    String action = call.options().getOrDefault("action", "reboot");
    if (!metadata.actions().contains(action)) {
      place.warn(
          "fence_agent: %s has no action %s, so fencing fails; it has: %s",
          ConfigText.printable(call.agent()), action, String.join(" ", metadata.actions()));
    }
    List<String> known = metadata.parameterNames();
    for (String name : call.options().keySet()) {
      if (!known.contains(name.replace('-', '_'))) {
        place.warn(
            "fence_agent: %s has no option %s%s",
            ConfigText.printable(call.agent()),
            ConfigText.quoted(name),
            ConfigText.didYouMean(name, known));
      }
    }
  }

  /** Checks, after the whole file is parsed, that the lines match the nodes. */
  void checkNodesAndDelays() {
    if (places.isEmpty()) {
      return;
    }
    places.forEach((node, place) -> {
      if (!draft.nodes.contains(node)) {
        place.error("fence_agent: %s is not a node of ha.cf", node);
      }
    });
    calls.forEach((node, call) -> warnIfDelayExhaustsTimeout(places.get(node), call));
    powerTimeouts.forEach((node, wait) -> warnIfWaitExceedsTimeout(places.get(node), wait));
    List<NodeName> missing = new ArrayList<>(draft.nodes);
    missing.removeIf(node -> places.containsKey(node) || draft.witnesses.contains(node));
    for (NodeName node : missing) {
      draft
          .placeOf(Directive.FENCE_AGENT)
          .error("fence_agent: %s could not be fenced; add a line for it", node);
    }
  }

  private void warnIfWaitExceedsTimeout(Place place, Duration powerTimeout) {
    if (powerTimeout.compareTo(longestTimeout) > 0) {
      place.warn(
          "fence_agent: the agent allows its device a power_timeout of %s, but is killed"
              + " after %s; raise timeout=, or lower power_timeout=",
          ConfigText.formatDuration(powerTimeout.toMillis()),
          ConfigText.formatDuration(longestTimeout.toMillis()));
    }
  }

  private void warnIfDelayExhaustsTimeout(Place place, AgentCall call) {
    String delay = call.options().getOrDefault("delay", "");
    // The standard agents sleep one second longer than requested.
    if (delay.matches("0*[1-9]\\d{0,17}")
        && Long.parseLong(delay) + 1 >= longestTimeout.toSeconds()) {
      place.warn(
          "fence_agent: delay=%s uses up the timeout of %s, so every attempt is killed;"
              + " use fence_delay instead, or raise timeout=",
          delay, ConfigText.formatDuration(longestTimeout.toMillis()));
    }
  }
}
