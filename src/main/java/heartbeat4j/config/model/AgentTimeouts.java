package heartbeat4j.config.model;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.ResourceTimeout;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The timeouts that OCF agents advertise. They raise each limit that ha.cf does not set.
 *
 * @param byAgent the timeout of each action; empty for an agent without valid metadata
 */
public record AgentTimeouts(Map<OcfAgent, Map<String, Duration>> byAgent) {
  public static final AgentTimeouts NONE = new AgentTimeouts(Map.of());

  /** What agents expect if they advertise nothing, because it is Pacemaker's default. */
  public static final Duration ASSUMED = Duration.ofSeconds(20);

  public AgentTimeouts {
    byAgent = Map.copyOf(byAgent);
  }

  public AgentTimeouts with(OcfAgent agent, Map<String, Duration> timeouts) {
    Map<OcfAgent, Map<String, Duration>> all = new HashMap<>(byAgent);
    all.put(agent, Map.copyOf(timeouts));
    return new AgentTimeouts(all);
  }

  public Duration advertised(OcfAgent agent, Verb verb) {
    String action = verb == Verb.STATUS ? "monitor" : verb.word();
    return byAgent.getOrDefault(agent, Map.of()).getOrDefault(action, ASSUMED);
  }

  /** Empty unless the resource runs one of these agents. */
  public Optional<Duration> advertised(Resource resource, Verb verb) {
    return OcfAgent.of(resource).filter(byAgent::containsKey).map(it -> advertised(it, verb));
  }

  /** The limit of the status calls that the monitor makes for one of its resources. */
  public Duration monitorLimit(HealthConfig health, Monitor monitor, Resource resource) {
    return advertised(resource, Verb.STATUS)
        .filter(_ -> !health.monitorsWithTimeout().contains(monitor))
        .map(it -> Durations.longer(it, monitor.timeout()))
        .orElse(monitor.timeout());
  }

  /** The configured limits, and those of the starts and stops that need more than the default. */
  public ScriptLimits raise(Configuration configuration) {
    ScriptLimits limits = configuration.limits();
    if (configuration.parameter(Directive.SCRIPT_TIMEOUT).isPresent()) {
      return limits;
    }
    List<ResourceTimeout> timeouts = new ArrayList<>(limits.timeouts());
    List<Resource> resources =
        configuration.groups().stream()
            .map(Group::resources)
            .flatMap(List::stream)
            .distinct()
            .toList();
    for (Resource resource : resources) {
      for (Verb verb : List.of(Verb.START, Verb.STOP)) {
        advertised(resource, verb)
            .filter(_ -> limits.specificTimeout(resource, verb).isEmpty())
            .filter(it -> it.compareTo(limits.timeoutFor(verb)) > 0)
            .ifPresent(it -> timeouts.add(new ResourceTimeout(resource, verb, it)));
      }
    }
    return new ScriptLimits(
        limits.start(),
        limits.stop(),
        limits.status(),
        limits.stopRetries(),
        limits.stopRetryDelay(),
        timeouts);
  }
}
