package heartbeat4j.balancer.model;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The validated content of one ldirectord.cf.
 *
 * @param autoreload whether the file is reloaded automatically when it changes
 * @param callback the command to run after a changed file was reloaded
 * @param readdQuiescent whether a server added by a reload waits for its first successful check
 * @param maintenanceDir the directory in which a file named after a real server takes that server
 *     out of service
 * @param dataPlane the dataplane directive, resolved for this host
 * @param fallbackNote why {@code dataplane = auto} uses nftables on this host
 * @param sync how IPVS connections are synchronised between the nodes
 * @param limits the features that are unsupported or behave differently than in ldirectord
 */
public record DirectorFile(
    boolean autoreload,
    Optional<String> callback,
    boolean readdQuiescent,
    Optional<String> maintenanceDir,
    DataPlaneKind dataPlane,
    Optional<String> fallbackNote,
    SyncSettings sync,
    List<VirtualService> services,
    List<Problem> limits) {
  public DirectorFile {
    limits = List.copyOf(limits);
    services = List.copyOf(services);
  }

  /** Merges several files, which must have no service in common. */
  public static DirectorFile merge(Collection<DirectorFile> files) {
    return files.size() == 1
        ? files.iterator().next()
        : new DirectorFile(
            files.stream().anyMatch(DirectorFile::autoreload),
            Optional.empty(),
            files.stream().anyMatch(DirectorFile::readdQuiescent),
            Optional.empty(),
            files.stream().anyMatch(file -> file.dataPlane() == DataPlaneKind.IPVS)
                ? DataPlaneKind.IPVS
                : DataPlaneKind.NFTABLES,
            Optional.empty(),
            SyncSettings.DEFAULT,
            files.stream().flatMap(file -> file.services().stream()).toList(),
            files.stream().flatMap(file -> file.limits().stream()).toList());
  }

  /** Returns a service that both files define, if any. */
  public Optional<ServiceAddress> findCommonService(DirectorFile other) {
    Set<ServiceAddress> known =
        other.services().stream().map(VirtualService::virtual).collect(Collectors.toSet());
    return services.stream().map(VirtualService::virtual).filter(known::contains).findFirst();
  }

  /** The number of real servers in all services. */
  public int serverCount() {
    return services.stream().mapToInt(service -> service.servers().size()).sum();
  }

  /** Whether the built-in load balancer can run this file on this host. */
  public boolean isSupported() {
    return limits.stream().noneMatch(limit -> limit.severity() == Severity.ERROR);
  }

  /** The result of parsing a file. */
  public sealed interface Read {
    List<Problem> problems();

    /** The file is valid; the problems are warnings and notes. */
    record Accepted(DirectorFile file, List<Problem> problems) implements Read {}

    /** The file is invalid; at least one problem is an error. */
    record Refused(List<Problem> problems) implements Read {}
  }
}
