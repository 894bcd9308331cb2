package heartbeat4j.config.model;

import heartbeat4j.config.model.AgentInterface.Parameter;
import heartbeat4j.config.model.FenceMethod.AgentCall;
import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The input and output of a fence agent for one node, shared by the daemon and ha check. */
public record FenceAgentApi(NodeName node, AgentCall call, AgentInterface metadata) {
  /** For a custom agent that prints no metadata. */
  public static final AgentInterface UNDECLARED = new AgentInterface(List.of(), List.of());

  /** The option that selects a machine on the device, and its deprecated name. */
  private static final List<String> PLUG = List.of("plug", "port");

  /**
   * These agents declare that they need unfencing, but they fence by disabling a switch port, which
   * also works without it.
   */
  private static final Pattern SWITCH_AGENT =
      Pattern.compile(".*/fence_(brocade|cisco_mds|ifmib|sanbox2)");

  /** These only decide whether Pacemaker may call a second agent. */
  private static final Pattern HEURISTICS_AGENT = Pattern.compile(".*/fence_heuristics_[^/]*");

  /** For these agents, the method cycle is the intended one. */
  private static final Pattern RESET_AGENT = Pattern.compile(".*/fence_(sbd|rcd_serial)");

  private static final Pattern ERROR = Pattern.compile("\\b(ERROR|Failed)\\b");
  private static final Pattern LOG_PREFIX = Pattern.compile("^[-\\d :,]*ERROR:(root:)? ?");

  /** A parse error quotes the whole option, which may be a password under a misspelt name. */
  private static final Pattern NOT_A_CAUSE =
      Pattern.compile("Please use '-h'|validate-all failed|Parse error: Ignoring");

  // Longer messages are truncated.
  private static final int ERROR_LINES_MAX = 3;
  private static final int ERROR_CHARACTERS_MAX = 500;

  /** The agent's standard input. */
  public String buildStandardInput(String action) {
    Map<String, String> options = effectiveOptions();
    options.put("action", action);
    StringBuilder input = new StringBuilder();
    options.forEach((name, value) -> input.append(name).append('=').append(value).append('\n'));
    return input.toString();
  }

  /** The configured options, and the node's name where it cannot override them. */
  private Map<String, String> effectiveOptions() {
    Map<String, String> options = new LinkedHashMap<>();
    boolean hasPlug = PLUG.stream().anyMatch(call.options()::containsKey);
    // If an agent has both plug and nodename, nodename may not mean the target: for fence_pve
    // it is the hypervisor.
    if (!hasPlug || !metadata.parameterNames().contains("nodename")) {
      options.put("nodename", node.text());
    }
    if (!hasPlug) {
      PLUG.stream()
          .filter(requiredOptions()::contains)
          .findFirst()
          .ifPresent(name -> options.put(name, node.text()));
    }
    if (wouldCyclePower()) {
      options.put("method", "onoff");
    }
    options.putAll(call.options());
    return options;
  }

  private List<String> requiredOptions() {
    return metadata.parameters().stream().filter(Parameter::required).map(Parameter::name).toList();
  }

  /** The required options that the agent would receive under neither of their names. */
  public List<String> missingOptions() {
    List<String> given =
        effectiveOptions().keySet().stream().map(it -> it.replace('-', '_')).toList();
    Map<String, String> former = metadata.formerNames();
    return requiredOptions().stream()
        .filter(name -> !name.equals("action") && !former.containsValue(name))
        .filter(name -> !given.contains(name))
        .filter(name -> !given.contains(former.getOrDefault(name, name)))
        .toList();
  }

  /** Whether the line makes the agent cycle the power, although it could wait for the node. */
  public boolean cyclesPowerNeedlessly() {
    return wouldCyclePower() && call.options().containsKey("method");
  }

  /** A cycle may succeed before the node is off. */
  private boolean wouldCyclePower() {
    return valueOf("method").equalsIgnoreCase("cycle")
        && call.options().getOrDefault("action", "reboot").equals("reboot")
        && !RESET_AGENT.matcher(call.agent()).matches();
  }

  /** How long the agent itself waits for the power to change, if that is known and limited. */
  public Optional<Duration> powerTimeout() {
    return Optional.of(valueOf("power_timeout"))
        .filter(it -> it.matches("\\d{1,9}"))
        .filter(_ -> !valueOf("disable_timeout").matches("(?i)1|yes|on|true"))
        .map(it -> Duration.ofSeconds(Long.parseLong(it)));
  }

  /** The configured value of an option, or else its default; empty if it has neither. */
  private String valueOf(String name) {
    return Optional.ofNullable(call.options().get(name))
        .or(() -> Optional.ofNullable(call.options().get(name.replace('_', '-'))))
        .orElse(metadata.defaults().getOrDefault(name, ""));
  }

  /** Prefers status, because monitor does not check that the device knows the node. */
  public String deviceTestAction() {
    return metadata.actions().contains("status") ? "status" : "monitor";
  }

  /** Why a confirmation from this agent would prove nothing, and the remedy. */
  public Optional<String> unsupportedAgentReason() {
    if (HEURISTICS_AGENT.matcher(call.agent()).matches()) {
      return Optional.of(
          ConfigText.printable(call.agent())
              + " only tests a condition, so it would confirm without fencing; use"
              + " an agent that switches the power off");
    }
    if (!metadata.unfencing() || SWITCH_AGENT.matcher(call.agent()).matches()) {
      return Optional.empty();
    }
    return Optional.of(
        ConfigText.printable(call.agent())
            + " needs unfencing, which is not supported, so it would confirm without"
            + " fencing; use an agent that switches the power off");
  }

  /** The first errors in the agent's output, or else its last lines, with secrets masked. */
  public String extractError(String output) {
    String masked = output;
    for (String secret : call.secrets()) {
      masked = masked.replace(secret, "***");
    }
    List<String> lines =
        masked
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !NOT_A_CAUSE.matcher(line).find())
            .toList();
    List<String> errors =
        lines.stream()
            .filter(ERROR.asPredicate())
            .map(line -> LOG_PREFIX.matcher(line).replaceFirst(""))
            .distinct()
            .limit(ERROR_LINES_MAX)
            .toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - ERROR_LINES_MAX), lines.size());
    String text = String.join("; ", errors.isEmpty() ? last : errors);
    return text.substring(0, Math.min(text.length(), ERROR_CHARACTERS_MAX));
  }
}
