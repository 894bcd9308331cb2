package heartbeat4j.balancer.config;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The host names of one file's real servers, across the reloads of a daemon. A name that does not
 * resolve keeps its last address; if it has none, only that server is left out.
 */
public final class ServerNames {
  private record Name(String host, boolean v6) {}

  private final Map<Name, InetAddress> lastAddresses = new HashMap<>();
  private final SortedSet<String> unresolved = new TreeSet<>();

  void beginFile() {
    unresolved.clear();
  }

  Optional<InetAddress> resolve(HostResolver resolver, String host, boolean v6) {
    Name name = new Name(host, v6);
    resolver.resolve(host, v6).ifPresent(it -> lastAddresses.put(name, it));
    if (!lastAddresses.containsKey(name)) {
      unresolved.add(host);
    }
    return Optional.ofNullable(lastAddresses.get(name));
  }

  /** The servers that were left out when the file was last parsed. */
  public List<String> unresolved() {
    return List.copyOf(unresolved);
  }
}
