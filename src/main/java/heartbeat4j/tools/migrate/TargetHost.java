package heartbeat4j.tools.migrate;

import heartbeat4j.balancer.config.HostResolver;
import heartbeat4j.config.model.ConfigText;
import java.net.InetAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Models the node that will run an ldirectord.cf, so that an import gives the same result on any
 * machine. Every host and port name resolves, to a placeholder, and is recorded.
 */
final class TargetHost implements HostResolver {
  /** Names in /etc/services whose port selects a health check; other ports need only differ. */
  private static final Map<String, Integer> CHECKED_PORTS =
      Map.ofEntries(
          Map.entry("ftp", 21),
          Map.entry("smtp", 25),
          Map.entry("domain", 53),
          Map.entry("http", 80),
          Map.entry("www", 80),
          Map.entry("pop3", 110),
          Map.entry("nntp", 119),
          Map.entry("imap", 143),
          Map.entry("imap2", 143),
          Map.entry("ldap", 389),
          Map.entry("https", 443),
          Map.entry("submission", 587),
          Map.entry("ldaps", 636),
          Map.entry("imaps", 993),
          Map.entry("pop3s", 995),
          Map.entry("radius", 1812),
          Map.entry("mysql", 3306),
          Map.entry("sip", 5060),
          Map.entry("postgresql", 5432));

  private final Lacks lacks;
  private final Map<String, Integer> hosts = new LinkedHashMap<>();
  private final Map<String, Integer> ports = new LinkedHashMap<>();

  private String node = "";

  /** What is not installed on the node. */
  enum Lacks {
    NOTHING,
    IPVS,
    FILES
  }

  TargetHost(Lacks lacks) {
    this.lacks = lacks;
  }

  /** Selects the node whose services the parser builds. */
  void setNodeName(String name) {
    node = name;
  }

  @Override
  public String nodeName() {
    return node;
  }

  Set<String> hostNames() {
    return hosts.keySet();
  }

  Set<String> portNames() {
    return ports.keySet();
  }

  @Override
  public String localHostName() {
    return "";
  }

  /** From the ranges reserved for benchmarks and for discarding, which no real server has. */
  @Override
  public Optional<InetAddress> resolve(String host, boolean v6) {
    int number = hosts.computeIfAbsent(host, _ -> hosts.size() + 1) & 0xffff;
    String v4 = "198.19." + (number >> 8) + "." + (number & 0xff);
    return Optional.of(InetAddress.ofLiteral(v6 ? "100::" + v4 : v4));
  }

  @Override
  public OptionalInt resolveServicePort(String service, String protocol) {
    int placeholder = ports.computeIfAbsent(service, _ -> 61_000 + ports.size() % 4000);
    return OptionalInt.of(CHECKED_PORTS.getOrDefault(service, placeholder));
  }

  @Override
  public boolean fileExists(String file) {
    return lacks != Lacks.FILES;
  }

  @Override
  public boolean hasIpvsModule(String module) {
    return lacks != Lacks.IPVS;
  }

  @Override
  public String didYouMean(String word, Collection<String> known) {
    return ConfigText.didYouMean(word, known);
  }
}
