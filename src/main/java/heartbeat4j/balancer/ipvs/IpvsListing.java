package heartbeat4j.balancer.ipvs;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServiceAddress;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kernel's IPVS state, parsed line by line from the output of {@link #COMMANDS}. */
final class IpvsListing {
  /** {@code --save} omits thresholds, and the listing that has them omits weights. */
  static final List<String> COMMANDS = List.of("-S -n", "-L -n --thresholds", "-L --daemon");

  private static final String KEY = "(-[tu] \\S+|-f -?\\d+(?: -6)?)";
  private static final Pattern SERVICE =
      Pattern.compile("-A " + KEY + " (-s (\\S+).*?)(?: -b (\\S+))?");
  private static final Pattern SERVER =
      Pattern.compile("-a " + KEY + " -r (\\S+) (\\S+) -w (\\d+)(.*)");
  private static final Pattern HEADING = Pattern.compile("([A-Z]{3,4}) +(\\S+)( IPv6)?.*");
  private static final Pattern COUNTS =
      Pattern.compile(" +-> (\\S+) +(\\d+) +(\\d+) +(\\d+) +(\\d+)");
  private static final Pattern DAEMON =
      Pattern.compile("(master|backup) sync daemon \\(mcast=([^,]+), syncid=(\\d+).*");

  private record Listed(
      String options,
      Map<Endpoint, IpvsService.Server> servers,
      Map<Endpoint, Integer> connections) {}

  private final Map<String, Listed> services = new HashMap<>();
  private final Map<String, IpvsSync.Channel> daemons = new HashMap<>();

  /** The service that the following threshold lines belong to. */
  private Optional<Listed> current = Optional.empty();

  /**
   * Skips SCTP services, which a file cannot declare.
   *
   * @throws IllegalArgumentException if an address or a number is malformed
   */
  void parseLine(String output) {
    String line = output.stripTrailing();
    Matcher match = SERVER.matcher(line);
    if (match.matches()) {
      parseServer(match);
    } else if (match.usePattern(COUNTS).matches()) {
      current.ifPresent(service -> parseThresholdsAndCounts(service, match));
    } else if (match.usePattern(SERVICE).matches()) {
      service(match);
    } else if (match.usePattern(HEADING).matches()) {
      parseHeading(match);
    } else if (match.usePattern(DAEMON).matches()) {
      daemons.put(
          match.group(1), new IpvsSync.Channel(match.group(2), Integer.parseInt(match.group(3))));
    }
  }

  private void service(Matcher match) {
    String flags =
        match.group(4) == null
            ? ""
            : IpvsService.canonicalSchedulerFlags(match.group(3), match.group(4));
    String options = match.group(2) + (flags.isEmpty() ? "" : " -b " + flags);
    services.put(
        canonicalKey(match.group(1)), new Listed(options, new LinkedHashMap<>(), new HashMap<>()));
  }

  private void parseServer(Matcher match) {
    Listed service = services.get(canonicalKey(match.group(1)));
    if (service != null) {
      String method = match.group(3) + match.group(5).replace(" --tun-type ipip", "");
      service
          .servers()
          .put(
              parseEndpoint(match.group(2)),
              new IpvsService.Server(method, Integer.parseInt(match.group(4)), 0, 0));
    }
  }

  private void parseHeading(Matcher match) {
    Optional<String> written =
        switch (match.group(1)) {
          case "TCP" -> Optional.of("-t " + match.group(2));
          case "UDP" -> Optional.of("-u " + match.group(2));
          case "FWM" -> Optional.of("-f " + match.group(2) + (match.group(3) == null ? "" : " -6"));
          default -> Optional.empty();
        };
    current = written.map(IpvsListing::canonicalKey).map(services::get);
  }

  private static void parseThresholdsAndCounts(Listed service, Matcher match) {
    Endpoint server = parseEndpoint(match.group(1));
    int upper = Integer.parseUnsignedInt(match.group(2));
    int lower = Integer.parseUnsignedInt(match.group(3));
    service.servers().computeIfPresent(server, (_, it) -> it.withThresholds(upper, lower));
    if (upper > 0) {
      int active = Integer.parseUnsignedInt(match.group(4));
      service.connections().put(server, active + Integer.parseUnsignedInt(match.group(5)));
    }
  }

  /** The form of {@link IpvsService#key}. ipvsadm prints marks as signed numbers. */
  private static String canonicalKey(String printed) {
    String[] parts = printed.split(" ", 3);
    if (!parts[0].equals("-f")) {
      return parts[0] + " " + parseEndpoint(parts[1]);
    }
    long mark = Long.parseLong(parts[1]) & ServiceAddress.Mark.NUMBER_MAX;
    return "-f " + mark + (parts.length == 3 ? " -6" : "");
  }

  private static Endpoint parseEndpoint(String printed) {
    int colon = printed.lastIndexOf(':');
    return new Endpoint(
        InetAddress.ofLiteral(printed.substring(0, Math.max(colon, 0))),
        Integer.parseInt(printed.substring(colon + 1)));
  }

  Optional<IpvsService> service(String key) {
    return Optional.ofNullable(services.get(key))
        .map(it -> new IpvsService(it.options(), it.servers()));
  }

  /** What the kernel compares with a server's thresholds: active plus inactive connections. */
  int connectionCount(String key, Endpoint server) {
    Listed service = services.get(key);
    return service == null ? 0 : service.connections().getOrDefault(server, 0);
  }

  /** The running synchronisation daemons, by role: master or backup. */
  Map<String, IpvsSync.Channel> syncDaemons() {
    return daemons;
  }
}
