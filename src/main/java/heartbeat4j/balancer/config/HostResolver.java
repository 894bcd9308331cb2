package heartbeat4j.balancer.config;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/** The host lookups that the ldirectord.cf parser needs. */
public interface HostResolver {
  /** This host's own name. */
  String localHostName();

  /** This host's name in the cluster. */
  default String nodeName() {
    return localHostName().toLowerCase(Locale.ROOT);
  }

  /** The nodes of ha.cf; empty if they are not known. */
  default List<String> clusterNodes() {
    return List.of();
  }

  /** Resolves a host name. */
  Optional<InetAddress> resolve(String host, boolean v6);

  /**
   * Resolves a service name to its port.
   *
   * @param protocol tcp or udp; empty for any
   */
  OptionalInt resolveServicePort(String service, String protocol);

  /** Whether the file exists. */
  boolean fileExists(String file);

  /** Whether {@code ip_vs}, or a module that extends it, is loaded, built in or loadable. */
  default boolean hasIpvsModule(String module) {
    return fileExists("/sys/module/" + module);
  }

  /** {@code , did you mean "X"?}, or nothing. */
  String didYouMean(String word, Collection<String> known);
}
