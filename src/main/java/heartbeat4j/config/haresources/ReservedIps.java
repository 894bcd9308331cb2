package heartbeat4j.config.haresources;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.host.ParameterFileChecks;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Warns if {@code floatip} manages more IPv4 addresses than a DigitalOcean droplet can have. */
final class ReservedIps {
  private final HostFacts host;
  private final Set<String> addresses = new LinkedHashSet<>();

  ReservedIps(HostFacts host) {
    this.host = host;
  }

  void warnIfSecondReservedIp(Place place, Resource resource) {
    if (!resource.script().equals("floatip")) {
      return;
    }
    String file = ParameterFileChecks.floatipFile(host, resource);
    String text =
        host.fileKind(file) == HostFacts.FileKind.PLAIN ? host.readText(file).orElse("") : "";
    String address = readSetting(text, "ip_address");
    boolean reserved =
        readSetting(text, "provider").matches("(digitalocean)?") && address.matches("[\\d.]+");
    if (reserved && addresses.add(address) && addresses.size() > 1) {
      place.warn(
          "a DigitalOcean droplet can have only one reserved IP, so %s cannot fail over"
              + " to the same node; use one address for all services",
          String.join(" and ", addresses));
    }
  }

  /** As in the script, the last line counts. */
  private static String readSetting(String text, String name) {
    return Pattern.compile("(?m)^\\h*" + name + "\\h*=\\h*[\"']?([^\\s\"']+)")
        .matcher(text)
        .results()
        .map(it -> it.group(1))
        .reduce("", (_, last) -> last);
  }
}
