package heartbeat4j.balancer.config;

import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Resolves each name once, and counts the names that a file depends on. */
final class CachingHostResolver implements HostResolver {
  private final HostResolver delegate;
  private final Map<String, Optional<InetAddress>> addresses = new HashMap<>();
  private final Map<String, Boolean> files = new HashMap<>();
  private final Map<String, Boolean> modules = new HashMap<>();
  private Optional<String> name = Optional.empty();
  private int lookupCount;

  CachingHostResolver(HostResolver delegate) {
    this.delegate = delegate;
  }

  /** The number of host and port lookups so far; their results may differ at the next reload. */
  int lookupCount() {
    return lookupCount;
  }

  @Override
  public String localHostName() {
    if (name.isEmpty()) {
      name = Optional.of(delegate.localHostName());
    }
    return name.get();
  }

  @Override
  public String nodeName() {
    return delegate.nodeName();
  }

  @Override
  public List<String> clusterNodes() {
    return delegate.clusterNodes();
  }

  @Override
  public Optional<InetAddress> resolve(String hostName, boolean v6) {
    lookupCount++;
    return addresses.computeIfAbsent(hostName + " " + v6, _ -> delegate.resolve(hostName, v6));
  }

  @Override
  public OptionalInt resolveServicePort(String service, String protocol) {
    lookupCount++;
    return delegate.resolveServicePort(service, protocol);
  }

  @Override
  public boolean fileExists(String file) {
    return files.computeIfAbsent(file, delegate::fileExists);
  }

  @Override
  public boolean hasIpvsModule(String module) {
    return modules.computeIfAbsent(module, delegate::hasIpvsModule);
  }

  @Override
  public String didYouMean(String word, Collection<String> known) {
    return delegate.didYouMean(word, known);
  }
}
