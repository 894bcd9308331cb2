package heartbeat4j.balancer.config;

import heartbeat4j.config.model.ConfigText;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Resolves a fixed set of names, so that tests do not depend on the machine. */
public record FakeHostResolver() implements HostResolver {
  private static final Map<String, Integer> PORTS =
      Map.of("http", 80, "www", 80, "https", 443, "domain", 53);

  @Override
  public String localHostName() {
    return "alice";
  }

  @Override
  public List<String> clusterNodes() {
    return List.of("alice", "bob");
  }

  @Override
  public Optional<InetAddress> resolve(String host, boolean v6) {
    return host.equals("localhost")
        ? Optional.of(InetAddress.ofLiteral(v6 ? "::1" : "127.0.0.1"))
        : Optional.empty();
  }

  @Override
  public OptionalInt resolveServicePort(String service, String protocol) {
    Integer port = PORTS.get(service);
    return port == null ? OptionalInt.empty() : OptionalInt.of(port);
  }

  @Override
  public boolean fileExists(String file) {
    return true;
  }

  @Override
  public String didYouMean(String word, Collection<String> known) {
    return ConfigText.didYouMean(word, known);
  }
}
