package heartbeat4j.daemon.config;

import heartbeat4j.balancer.config.HostResolver;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.NodeName;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Resolves host and port names on this host for the ldirectord.cf parser. */
final class LocalHostResolver implements HostResolver {
  /** Empty if ha.cf is missing or invalid. */
  private final Optional<Configuration> cluster;

  LocalHostResolver(Optional<Configuration> cluster) {
    this.cluster = cluster;
  }

  @Override
  public String nodeName() {
    return cluster.map(it -> it.self().text()).orElseGet(HostResolver.super::nodeName);
  }

  @Override
  public List<String> clusterNodes() {
    return cluster.stream().flatMap(it -> it.nodes().stream()).map(NodeName::text).toList();
  }

  @Override
  public String localHostName() {
    return HostName.read();
  }

  @Override
  public Optional<InetAddress> resolve(String host, boolean v6) {
    return NameResolver.resolveWithTimeout(host, address -> address instanceof Inet6Address == v6);
  }

  @Override
  public OptionalInt resolveServicePort(String service, String protocol) {
    try {
      return Files.readString(Path.of("/etc/services"), StandardCharsets.ISO_8859_1)
          .lines()
          .map(line -> line.replaceFirst("#.*", "").strip().split("\\s+"))
          .filter(line -> line.length > 1 && line[1].matches("\\d{1,5}/\\w+"))
          .filter(line -> line[1].endsWith("/" + protocol) || protocol.isEmpty())
          .filter(line -> Arrays.asList(line).indexOf(service) >= 0)
          .mapToInt(line -> Integer.parseInt(line[1].replaceFirst("/.*", "")))
          .findFirst();
    } catch (IOException _) {
      return OptionalInt.empty();
    }
  }

  @Override
  public boolean fileExists(String file) {
    return Files.exists(ByteText.toPath(file));
  }

  @Override
  public boolean hasIpvsModule(String module) {
    return IpvsModules.isAvailable(Path.of("/"), module);
  }

  @Override
  public String didYouMean(String word, Collection<String> known) {
    return ConfigText.didYouMean(word, known);
  }
}
