package heartbeat4j.config.model;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Passwords;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The kind of fence device that ha.cf configures. */
public sealed interface FenceMethod {
  /** The name for messages; it contains no secret. */
  String name();

  /** The type of the device, or the path of the command. */
  String device();

  /** How long one attempt may take; Heartbeat 3.0.6 waits without a limit. */
  Duration limit();

  /**
   * A device of cluster-glue.
   *
   * @param file the parameter file; empty for stonith_host
   * @param parameters may hold a password
   */
  record Stonith(String type, Optional<String> file, String parameters) implements FenceMethod {
    /** Allows for a network device that waits until the host is off. */
    private static final Duration DEVICE_LIMIT = Duration.ofMinutes(3);

    /** The timeout for meatware, which waits for an operator's confirmation. */
    private static final Duration MEATWARE_LIMIT = Duration.ofHours(1);

    @Override
    public String device() {
      return type;
    }

    @Override
    public String name() {
      return "stonith " + type;
    }

    @Override
    public Duration limit() {
      return type.equals("meatware") ? MEATWARE_LIMIT : DEVICE_LIMIT;
    }

    @Override
    public String toString() {
      return "Stonith[" + type + "]";
    }
  }

  /** Standard fence agents, one for each node that can be fenced. */
  record Agents(Map<NodeName, AgentCall> byNode, Duration limit) implements FenceMethod {
    public Agents {
      byNode = Collections.unmodifiableMap(new LinkedHashMap<>(byNode));
    }

    @Override
    public String device() {
      return byNode.values().stream()
          .map(it -> it.agent().substring(it.agent().lastIndexOf('/') + 1))
          .distinct()
          .collect(Collectors.joining(","));
    }

    @Override
    public String name() {
      return "fence_agent " + device();
    }
  }

  /** The path of a fence agent, and its options for one node. */
  record AgentCall(String agent, Map<String, String> options) {
    public AgentCall {
      options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
    }

    /** The values that must not be logged. */
    public List<String> secrets() {
      return options.entrySet().stream()
          .filter(it -> Passwords.isLabel(it.getKey()) && !it.getValue().isEmpty())
          .map(Map.Entry::getValue)
          .toList();
    }

    @Override
    public String toString() {
      return "AgentCall[" + agent + "]";
    }
  }

  /** A custom fencing script. */
  record Command(String path, Duration limit) implements FenceMethod {
    public static final Duration LIMIT_DEFAULT = Duration.ofSeconds(60);
    public static final Duration LIMIT_MAX = Duration.ofHours(1);

    @Override
    public String device() {
      return path;
    }

    @Override
    public String name() {
      return "fence_command " + path;
    }
  }
}
