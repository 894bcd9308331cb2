package heartbeat4j.balancer.config;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.config.diagnostics.Problems;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Resolves the addresses and ports that a file names. */
final class EndpointResolver {
  static final String DESCENDING_RANGE_ERROR =
      "invalid address range: the lower address must come first";

  private static final Pattern V4_LIKE = Pattern.compile("[\\d.]+");
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  private final HostResolver resolver;
  private final Problems problems;
  private final Optional<ServerNames> serverNames;

  EndpointResolver(HostResolver resolver, Problems problems, Optional<ServerNames> serverNames) {
    this.serverNames = serverNames;
    this.resolver = resolver;
    this.problems = problems;
  }

  /** Resolves an address (IPv6 in brackets) or a host name, or reports an error. */
  Optional<InetAddress> resolveAddress(int line, String host, boolean v6) {
    Optional<InetAddress> found = parseOrResolve(host, v6);
    if (found.isEmpty()) {
      problems
          .at(line)
          .error(
              "%s is neither an %s address nor a known host name",
              host, SectionParser.familyName(v6));
    }
    return found;
  }

  private Optional<InetAddress> parseOrResolve(String host, boolean v6) {
    return isLiteral(host, v6) ? Endpoint.parseLiteral(host, v6) : resolver.resolve(host, v6);
  }

  private static boolean isLiteral(String host, boolean v6) {
    return v6 ? host.contains(":") : V4_LIKE.matcher(host).matches();
  }

  /** As {@link #resolveAddress}, but a daemon goes on without a server whose name is unknown. */
  Optional<InetAddress> resolveServer(int line, String host, boolean v6) {
    return serverNames.isEmpty() || isLiteral(host, v6)
        ? resolveAddress(line, host, v6)
        : serverNames.get().resolve(resolver, host, v6);
  }

  /**
   * Resolves a port number or service name, or reports an error.
   *
   * @param protocol the protocol of the service name; empty for any
   */
  OptionalInt resolvePort(int line, String port, String protocol) {
    OptionalInt found =
        !NUMBER.matcher(port).matches()
            ? resolver.resolveServicePort(port, protocol)
            : port.length() < 9 && Integer.parseInt(port) <= Endpoint.PORT_MAX
                ? OptionalInt.of(Integer.parseInt(port))
                : OptionalInt.empty();
    if (found.isEmpty()) {
      problems
          .at(line)
          .error(
              port.matches("\\d+")
                  ? "port %s is out of range; the maximum is 65535"
                  : "unknown port name %s",
              port);
    }
    return found;
  }

  /** Whether {@code first} is less than or equal to {@code last}. */
  static boolean isAscendingRange(InetAddress first, InetAddress last) {
    return Arrays.compareUnsigned(first.getAddress(), last.getAddress()) <= 0;
  }

  /** Returns the next address, wrapping around after the highest. */
  static InetAddress nextAddress(InetAddress address) {
    byte[] bytes = address.getAddress();
    for (int i = bytes.length - 1; i >= 0 && ++bytes[i] == 0; i--) {}
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("invalid address length", e);
    }
  }
}
