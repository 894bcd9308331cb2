package heartbeat4j.config.model;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What the metadata of an OCF resource agent or a fence agent declares.
 *
 * @param formerNames the deprecated name of each parameter that was renamed
 * @param defaults the value of each parameter that has a default
 * @param unfencing the agent expects the action "on" before a node starts resources
 * @param timeouts the longest timeout that is advertised for each action
 */
public record AgentInterface(
    List<Parameter> parameters,
    List<String> actions,
    Map<String, String> formerNames,
    Map<String, String> defaults,
    boolean unfencing,
    Map<String, Duration> timeouts) {
  /**
   * One parameter.
   *
   * @param required it must be set, because it has no default
   */
  public record Parameter(String name, boolean required) {}

  public AgentInterface {
    parameters = List.copyOf(parameters);
    actions = List.copyOf(actions);
    formerNames = Map.copyOf(formerNames);
    defaults = Map.copyOf(defaults);
    timeouts = Map.copyOf(timeouts);
  }

  public AgentInterface(List<Parameter> parameters, List<String> actions) {
    this(parameters, actions, Map.of(), Map.of(), false, Map.of());
  }

  public List<String> parameterNames() {
    return parameters.stream().map(Parameter::name).toList();
  }
}
