package heartbeat4j.config.model;

import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import java.util.Optional;

/**
 * The name of an OCF resource agent.
 *
 * @param provider absent: any provider, heartbeat first
 */
public record OcfAgent(Optional<String> provider, String type) {
  /** The agent of {@code OCF::[provider::]type::instance}, or of a script name of Heartbeat. */
  public static Optional<OcfAgent> of(Resource resource) {
    if (!resource.script().equals("OCF")) {
      return AgentAdapter.named(resource.script())
          .map(it -> new OcfAgent(Optional.of("heartbeat"), it.type()));
    }
    List<String> arguments = resource.arguments();
    return switch (arguments.size()) {
      case 2 -> Optional.of(new OcfAgent(Optional.empty(), arguments.get(0)));
      case 3 -> Optional.of(new OcfAgent(Optional.of(arguments.get(0)), arguments.get(1)));
      default -> Optional.empty();
    };
  }
}
