package heartbeat4j.linux.link;

import heartbeat4j.linux.link.LinkFailure.Kind;
import java.net.StandardProtocolFamily;
import java.util.Locale;

/**
 * Turns socket exceptions into link failures with a remedy. The JDK exposes only the C library's
 * error text, not errno, so the daemon must run with LC_MESSAGES=C; in other languages every error
 * is classified as OTHER.
 */
final class LinkFailures {
  private LinkFailures() {}

  static LinkFailure fromOpenError(Exception problem, Medium medium) {
    if (problem instanceof LinkException known) {
      return known.failure();
    }
    String errorText = errorText(problem);
    String cause = "cannot open " + medium + " on udp port " + medium.port() + ": " + errorText;
    return switch (classify(errorText)) {
      case PORT_IN_USE ->
          new LinkFailure(
              Kind.PORT_IN_USE,
              cause,
              "another program is using the port (see: ss -lnup sport = :"
                  + medium.port()
                  + "); stop it, or set another udpport in ha.cf on all nodes");
      case NO_PERMISSION ->
          new LinkFailure(
              Kind.NO_PERMISSION,
              cause,
              "start heartbeat as root, or with the capabilities"
                  + " CAP_NET_BIND_SERVICE and CAP_NET_RAW");
      case NO_INTERFACE -> noInterface(medium.interfaceName());
      case INTERFACE_DOWN -> interfaceDown(medium.interfaceName());
      case NO_ADDRESS -> noAddress(medium, medium.interfaceName());
      case NO_BROADCAST_ADDRESS, UNKNOWN_HOST, SENDING_FAILS, OTHER ->
          new LinkFailure(Kind.OTHER, cause, "retrying");
    };
  }

  static LinkFailure fromSendError(Exception problem, Medium medium, String target) {
    String errorText = errorText(problem);
    boolean refused = errorText.toLowerCase(Locale.ROOT).contains("not permitted");
    return new LinkFailure(
        Kind.SENDING_FAILS,
        "cannot send to " + target + " on " + medium.interfaceName() + ": " + errorText,
        refused
            ? "allow UDP port " + medium.port() + " in this host's firewall"
            : "check address, route and cable (" + ipRouteGetCommand(target, medium) + ")");
  }

  /** The ip command infers the address family, but rejects an IPv6 scope such as "%eth0". */
  private static String ipRouteGetCommand(String target, Medium medium) {
    int scope = target.indexOf('%');
    return "ip route get "
        + (scope < 0 ? target : target.substring(0, scope) + " oif " + medium.interfaceName());
  }

  static LinkFailure fromSerialPortError(Exception problem) {
    return new LinkFailure(
        Kind.OTHER, errorText(problem), "check the device and its name in ha.cf; retrying");
  }

  static LinkFailure fromPingSocketError(Exception problem, PingTarget target) {
    String errorText = errorText(problem);
    String cause = "cannot open a socket for \"" + target + "\": " + errorText;
    return classify(errorText) == Kind.NO_PERMISSION
        ? new LinkFailure(
            Kind.NO_PERMISSION,
            cause,
            "start heartbeat as root, or with the capability CAP_NET_RAW")
        : new LinkFailure(Kind.OTHER, cause, "retrying");
  }

  static LinkFailure fromPingError(Exception problem, String address) {
    String errorText = errorText(problem);
    boolean refused = errorText.toLowerCase(Locale.ROOT).contains("not permitted");
    return new LinkFailure(
        Kind.SENDING_FAILS,
        "cannot ping " + address + ": " + errorText,
        refused
            ? "allow ICMP echo requests in this host's firewall"
            : "check address and route (ip route get " + address + ")");
  }

  static LinkFailure unknownHost(String line, String reason) {
    return new LinkFailure(
        Kind.UNKNOWN_HOST,
        "cannot resolve the host name in \"" + line + "\": " + reason,
        "add it to /etc/hosts, or use its IP address in ha.cf");
  }

  static LinkFailure noInterface(String name) {
    return new LinkFailure(
        Kind.NO_INTERFACE,
        "interface " + name + " does not exist",
        "correct ha.cf (see: ip link), or create the interface; retrying");
  }

  static LinkFailure interfaceDown(String name) {
    return new LinkFailure(
        Kind.INTERFACE_DOWN,
        "interface " + name + " is down or has no carrier",
        "check the cable and the switch, or run: ip link set " + name + " up");
  }

  static LinkFailure noAddress(Medium medium, String name) {
    String version = medium.family() == StandardProtocolFamily.INET6 ? "6" : "4";
    return new LinkFailure(
        Kind.NO_ADDRESS,
        "interface " + name + " has no IPv" + version + " address",
        "add one (ip addr add ADDRESS/BITS brd + dev " + name + ")");
  }

  private static Kind classify(String errorText) {
    String text = errorText.toLowerCase(Locale.ROOT);
    if (text.contains("address already in use")) {
      return Kind.PORT_IN_USE;
    }
    if (text.contains("permission denied") || text.contains("operation not permitted")) {
      return Kind.NO_PERMISSION;
    }
    if (text.contains("no such device")) {
      return Kind.NO_INTERFACE;
    }
    if (text.contains("network is down")) {
      return Kind.INTERFACE_DOWN;
    }
    if (text.contains("cannot assign requested address") || text.contains("not configured")) {
      return Kind.NO_ADDRESS;
    }
    return Kind.OTHER;
  }

  private static String errorText(Exception problem) {
    String message = problem.getMessage();
    return message == null || message.isBlank() ? problem.getClass().getSimpleName() : message;
  }
}
