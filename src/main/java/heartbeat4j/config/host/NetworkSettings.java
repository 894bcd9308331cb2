package heartbeat4j.config.host;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.syntax.IpParser;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the static addresses in this host's network configuration (ifupdown, netplan,
 * systemd-networkd, NetworkManager, ifcfg files, dhcpcd) and the names in /etc/hosts.
 */
public final class NetworkSettings {
  private static final List<String> FILES = List.of("/etc/network/interfaces", "/etc/dhcpcd.conf");
  private static final List<String> DIRECTORIES =
      List.of(
          "/etc/network/interfaces.d",
          "/etc/netplan",
          "/etc/systemd/network",
          "/etc/NetworkManager/system-connections",
          "/etc/sysconfig/network-scripts",
          "/etc/sysconfig/network");
  private static final String HOSTS = "/etc/hosts";

  /** Matches a setting for a host address, but not for a gateway or name server. */
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?i)\\s*(?:address\\s+|address\\d*\\s*=|ipaddr\\d*\\s*=|ipv6addr\\s*="
              + "|static\\s+ip6?_address\\s*=)\\s*[\"']?([0-9a-f.:]+).*");

  /** Matches netplan's address lists, in which only host addresses have a prefix length. */
  private static final Pattern LISTED =
      Pattern.compile("(?i)\\s*(?:addresses:\\s*\\[|-\\s+[\"']?[0-9a-f.:]+/\\d).*");

  private static final Pattern WITH_PREFIX = Pattern.compile("(?i)([0-9a-f.:]+)/\\d+");

  private final Map<InetAddress, String> addresses = new HashMap<>();
  private final Map<InetAddress, List<String>> names = new HashMap<>();

  private NetworkSettings() {}

  public static NetworkSettings read(HostFacts host) {
    NetworkSettings settings = new NetworkSettings();
    List<String> files = new ArrayList<>(FILES);
    DIRECTORIES.forEach(directory -> files.addAll(host.filesIn(directory)));
    for (String file : files) {
      host.readText(file)
          .ifPresent(text -> text.lines().forEach(line -> settings.parseLine(file, line)));
    }
    host.readText(HOSTS).ifPresent(text -> text.lines().forEach(settings::parseHostsLine));
    return settings;
  }

  private void parseLine(String file, String line) {
    Matcher single = ADDRESS.matcher(line);
    if (single.matches()) {
      addAddress(file, single.group(1));
    } else if (LISTED.matcher(line).matches()) {
      Matcher listEntry = WITH_PREFIX.matcher(line);
      while (listEntry.find()) {
        addAddress(file, listEntry.group(1));
      }
    }
  }

  private void addAddress(String file, String text) {
    parseAddress(text).ifPresent(address -> addresses.putIfAbsent(address, file));
  }

  private static Optional<InetAddress> parseAddress(String text) {
    return IpParser.parseDecimal(text).<InetAddress>map(v4 -> v4).or(() -> IpParser.parseV6(text));
  }

  private void parseHostsLine(String line) {
    List<String> tokens = ConfigText.splitWords(ConfigText.beforeAnyOf("#", line));
    if (tokens.size() > 1) {
      List<String> hostNames =
          tokens.subList(1, tokens.size()).stream().map(ConfigText::lowerCase).toList();
      parseAddress(tokens.getFirst())
          .ifPresent(
              address -> names.computeIfAbsent(address, _ -> new ArrayList<>()).addAll(hostNames));
    }
  }

  /** The file that assigns the address to this host; empty if none does. */
  public Optional<String> fileThatAssigns(InetAddress address) {
    return Optional.ofNullable(addresses.get(address));
  }

  /** Whether /etc/hosts has this address for a host of that name. */
  public boolean hasHostName(InetAddress address, String name) {
    return names.getOrDefault(address, List.of()).contains(name);
  }
}
