package heartbeat4j.balancer.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address and a port.
 *
 * @param port 0 in a firewall mark service, meaning the client's destination port
 */
public record Endpoint(InetAddress address, int port) {
  public static final int PORT_MAX = 65_535;
  private static final Pattern V4 = Pattern.compile("\\d+(\\.\\d+){3}");

  private static final Pattern ZEROS = Pattern.compile("\\b0(?::0)+\\b");

  public Endpoint {
    check(port >= 0 && port <= PORT_MAX, "port %d", port);
  }

  public boolean isIpv6() {
    return address instanceof Inet6Address;
  }

  public Endpoint withPort(int other) {
    return new Endpoint(address, other);
  }

  /** Formats an address as in ldirectord.cf, with brackets around IPv6. */
  public static String formatAddress(InetAddress address) {
    return address instanceof Inet6Address
        ? "[" + compressZeros(address.getHostAddress()) + "]"
        : address.getHostAddress();
  }

  /** Replaces the first longest run of zeros with "::". */
  private static String compressZeros(String address) {
    Matcher zeros = ZEROS.matcher(address);
    String longest = "";
    int at = 0;
    while (zeros.find()) {
      if (zeros.group().length() > longest.length()) {
        longest = zeros.group();
        at = zeros.start();
      }
    }
    if (longest.isEmpty()) {
      return address;
    }
    String before = address.substring(0, at).replaceFirst(":$", "");
    String after = address.substring(at + longest.length()).replaceFirst("^:", "");
    return before + "::" + after;
  }

  @Override
  public String toString() {
    return formatAddress(address) + (port == 0 ? "" : ":" + port);
  }

  /** Parses an address literal without a DNS lookup; brackets around IPv6 are optional. */
  public static Optional<InetAddress> parseLiteral(String text, boolean v6) {
    String host = text.startsWith("[") ? text.substring(1, text.length() - 1) : text;
    try {
      return Optional.of(InetAddress.ofLiteral(host))
          .filter(address -> address instanceof Inet6Address == v6)
          .filter(_ -> v6 || V4.matcher(host).matches());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
