package heartbeat4j.balancer.config;

import heartbeat4j.balancer.ipvs.LinuxIpvs;
import heartbeat4j.balancer.model.DataPlaneKind;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.config.diagnostics.Problems;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Resolves the {@code dataplane} directive of one file for this host. */
final class DataPlaneChoice {
  static final List<String> VALUES = List.of("nftables", "ipvs", "auto");

  private final HostResolver host;
  private final Problems problems;
  private Optional<String> fallbackNote = Optional.empty();

  DataPlaneChoice(HostResolver host, Problems problems) {
    this.host = host;
    this.problems = problems;
  }

  /**
   * Reports an error if the result is IPVS and this host lacks it.
   *
   * @param services by line
   */
  DataPlaneKind resolve(Optional<Setting> directive, SortedMap<Integer, VirtualService> services) {
    String value = directive.map(Setting::text).orElse("");
    if (value.equals("nftables")) {
      services.forEach((line, service) ->
          ipvsOnlyFeature(service).ifPresent(f -> reportNftablesConflict(line, f)));
      return DataPlaneKind.NFTABLES;
    }
    if (value.equals("ipvs")) {
      return requireIpvs(directive.orElseThrow().line(), "dataplane = ipvs");
    }
    for (var service : services.entrySet()) {
      Optional<String> feature = ipvsOnlyFeature(service.getValue());
      if (feature.isPresent()) {
        return requireIpvs(service.getKey(), feature.get());
      }
    }
    return directive.map(auto -> resolveAuto(auto.line())).orElse(DataPlaneKind.NFTABLES);
  }

  /** The first setting of a service that nftables cannot provide. */
  private static Optional<String> ipvsOnlyFeature(VirtualService service) {
    if (service.usesForwardingMethod(ForwardingMethod.IPIP)) {
      return Optional.of("ipip");
    }
    return Optional.of(service.scheduler())
        .filter(name -> name.equals("lblc") || name.equals("lblcr"))
        .map(name -> "scheduler " + name);
  }

  private void reportNftablesConflict(int line, String feature) {
    problems
        .at(line)
        .error(
            "%s needs IPVS, but the file sets dataplane = nftables; set dataplane = ipvs", feature);
  }

  private DataPlaneKind requireIpvs(int line, String feature) {
    ipvsUnavailableReason()
        .ifPresent(reason -> problems.at(line).error("%s needs IPVS, but %s", feature, reason));
    return DataPlaneKind.IPVS;
  }

  private DataPlaneKind resolveAuto(int line) {
    Optional<String> missing = ipvsUnavailableReason();
    fallbackNote = missing.map(it -> "dataplane = auto uses nftables here because " + it);
    fallbackNote.ifPresent(it -> problems.at(line).note("%s", it));
    return missing.isPresent() ? DataPlaneKind.NFTABLES : DataPlaneKind.IPVS;
  }

  /** Why {@link #resolve} has chosen nftables for {@code auto}. */
  Optional<String> fallbackNote() {
    return fallbackNote;
  }

  /** Why this host cannot use IPVS, and the fix. */
  private Optional<String> ipvsUnavailableReason() {
    if (!host.hasIpvsModule("ip_vs")) {
      return Optional.of(
          "this kernel has no ip_vs module; boot a kernel that has it (CONFIG_IP_VS)");
    }
    return LinuxIpvs.candidateProgramPaths("ipvsadm").anyMatch(host::fileExists)
        ? Optional.empty()
        : Optional.of("ipvsadm is not installed; install the package ipvsadm");
  }
}
