package heartbeat4j.director.model;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The validated content of one ldirectord.cf.
 *
 * @param autoreload a changed file is read without being asked
 * @param callback runs after a changed file was read
 * @param readdQuiescent a server that comes new by a reload waits for its first good check
 * @param maintenanceFolder a file there with the name of a server takes it out
 * @param dataPlane the dataplane directive, resolved for this host
 * @param sync how IPVS connections are synchronised between the nodes
 * @param limits what {@code Director} does not do, or in another way than ldirectord
 */
public record DirectorFile(
        boolean autoreload,
        Optional<String> callback,
        boolean readdQuiescent,
        Optional<String> maintenanceFolder,
        DataPlaneKind dataPlane,
        SyncSettings sync,
        List<VirtualService> services,
        List<Finding> limits) {
    public DirectorFile {
        limits = List.copyOf(limits);
        services = List.copyOf(services);
    }

    /** The services of several files, which have none in common. */
    public static DirectorFile together(Collection<DirectorFile> files) {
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
                        SyncSettings.DEFAULT,
                        files.stream().flatMap(file -> file.services().stream()).toList(),
                        files.stream().flatMap(file -> file.limits().stream()).toList());
    }

    /** A service of this file that the other one has too. */
    public Optional<ServiceAddress> common(DirectorFile other) {
        Set<ServiceAddress> known =
                other.services().stream().map(VirtualService::virtual).collect(Collectors.toSet());
        return services.stream().map(VirtualService::virtual).filter(known::contains).findFirst();
    }

    /** Of all services. */
    public int servers() {
        return services.stream().mapToInt(service -> service.servers().size()).sum();
    }

    /** This program can be its load balancer. */
    public boolean possible() {
        return limits.stream().noneMatch(limit -> limit.weight() == Finding.Weight.ERROR);
    }

    /** The verdict on a file. */
    public sealed interface Read {
        List<Finding> findings();

        /** It can be used; the findings are warnings and notes. */
        record Accepted(DirectorFile file, List<Finding> findings) implements Read {}

        /** It cannot; at least one finding is an error. */
        record Refused(List<Finding> findings) implements Read {}
    }
}
