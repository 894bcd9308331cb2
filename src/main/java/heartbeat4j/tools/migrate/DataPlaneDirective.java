package heartbeat4j.tools.migrate;

import heartbeat4j.balancer.config.FileLayout;
import heartbeat4j.balancer.config.FileLayout.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Adds {@code dataplane = auto} to an ldirectord.cf whose services work best on IPVS. */
final class DataPlaneDirective {
  private static final String NAME = "dataplane";

  /**
   * Matches a server on a loopback address, whose traffic is delivered locally whatever the
   * forwarding method.
   */
  private static final Pattern LOOPBACK =
      Pattern.compile("(127(\\.\\d+){3}|localhost|\\[[0:]+1\\])(:\\S+)?");

  private DataPlaneDirective() {}

  /** The same layout if it has no such service or already chooses a data plane. */
  static FileLayout addTo(FileLayout layout) {
    List<String> features = ipvsFeatures(layout);
    if (features.isEmpty() || layout.globals().stream().anyMatch(e -> e.name().equals(NAME))) {
      return layout;
    }
    List<Entry> globals = new ArrayList<>(layout.globals());
    globals.add(Entry.comment("# IPVS where available, for " + String.join(", ", features) + "."));
    globals.add(Entry.of(NAME, "auto"));
    return new FileLayout(globals, layout.services());
  }

  private static List<String> ipvsFeatures(FileLayout layout) {
    Stream<Entry> services =
        layout.services().stream()
            .flatMap(s -> Stream.concat(s.title().stream(), s.entries().stream()));
    return Stream.concat(layout.globals().stream(), services)
        .map(DataPlaneDirective::ipvsFeature)
        .filter(feature -> !feature.isEmpty())
        .distinct()
        .toList();
  }

  private static String ipvsFeature(Entry entry) {
    String value = entry.value();
    return switch (entry.name()) {
      case "real", "real6", "fallback", "fallback6" -> forwardingFeature(value.split(" ", -1));
      case "persistent" -> value.matches("0+") ? "" : "persistence";
      case "virtual", "virtual6" -> value.matches(".*:(21|ftp)") ? "FTP" : "";
      case "service" -> value.equals("ftp") ? "FTP" : "";
      default -> "";
    };
  }

  private static String forwardingFeature(String[] server) {
    // Only a fallback may omit the method.
    String method = server.length > 1 ? server[1] : "gate";
    if (method.equals("ipip")) {
      return "tunnels";
    }
    boolean local = LOOPBACK.matcher(server[0]).matches();
    return method.equals("gate") && !local ? "direct routing" : "";
  }
}
