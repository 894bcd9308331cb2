package heartbeat4j.balancer;

import heartbeat4j.balancer.dataplane.DataPlane;
import heartbeat4j.balancer.ipvs.IpvsDataPlane;
import heartbeat4j.balancer.model.DataPlaneKind;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.runtime.DirectorContext;
import heartbeat4j.protocol.model.BalancerFinding;
import heartbeat4j.protocol.model.BalancerFinding.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Routes each configuration file to the data plane that it selects. The nftables data plane exists
 * only while a file uses it, so that a host that uses IPVS needs no nft.
 */
final class DataPlanes implements DataPlane {
  private final DirectorContext context;
  private final Supplier<DataPlane> nftablesFactory;
  private final Map<DataPlaneKind, DataPlane> planes = new EnumMap<>(DataPlaneKind.class);

  /** Exists while the kernel may have nftables state of this daemon or an earlier one. */
  private final Path nftablesMarker;

  private Map<String, DirectorFile> files = Map.of();
  private Set<ServiceAddress> ipvsServices = Set.of();
  private final Set<String> active = new HashSet<>();
  private List<BalancerFinding> notes = List.of();

  /** No file uses nftables, and the next {@link #applyDistributions} removes its state. */
  private boolean nftablesObsolete;

  DataPlanes(DirectorContext context, Supplier<DataPlane> nftablesFactory) {
    this(context, nftablesFactory, new IpvsDataPlane(context));
  }

  DataPlanes(DirectorContext context, Supplier<DataPlane> nftablesFactory, DataPlane ipvs) {
    this.context = context;
    this.nftablesFactory = nftablesFactory;
    this.nftablesMarker = context.sysctlFile().resolveSibling("director.uses-nftables");
    planes.put(DataPlaneKind.IPVS, ipvs);
  }

  @Override
  public void configure(Map<String, DirectorFile> next) {
    active.retainAll(next.keySet());
    List<String> moved =
        active.stream()
            .filter(name -> files.get(name).dataPlane() != next.get(name).dataPlane())
            .toList();
    moved.forEach(name -> planeOf(name).deactivateFile(name));
    logDataPlaneChoices(next);
    files = next;
    ipvsServices =
        filesOf(DataPlaneKind.IPVS).values().stream()
            .flatMap(file -> file.services().stream())
            .map(VirtualService::virtual)
            .collect(Collectors.toSet());
    boolean used = !filesOf(DataPlaneKind.NFTABLES).isEmpty();
    if (used && !planes.containsKey(DataPlaneKind.NFTABLES)) {
      planes.put(DataPlaneKind.NFTABLES, nftablesFactory.get());
      updateNftablesMarker(true);
    }
    // Released versions wrote no marker, only the settings file.
    nftablesObsolete =
        !used
            && (planes.containsKey(DataPlaneKind.NFTABLES)
                || Files.exists(nftablesMarker)
                || Files.exists(context.sysctlFile()));
    planes.forEach((kind, plane) -> plane.configure(filesOf(kind)));
    moved.forEach(name -> planeOf(name).activateFile(name));
  }

  private void logDataPlaneChoices(Map<String, DirectorFile> next) {
    List<BalancerFinding> fallbacks = new ArrayList<>();
    next.forEach((name, file) -> {
      DirectorFile before = files.get(name);
      if (file.dataPlane() != (before == null ? DataPlaneKind.NFTABLES : before.dataPlane())) {
        boolean ipvs = file.dataPlane() == DataPlaneKind.IPVS;
        context.log().info(name + " uses " + (ipvs ? "IPVS" : "nftables"));
      }
      file.fallbackNote()
          .ifPresent(reason -> fallbacks.add(Note.NFTABLES_FALLBACK.of(name + ": " + reason)));
    });
    fallbacks.stream()
        .filter(it -> !notes.contains(it))
        .forEach(it -> context.log().info(it.text()));
    notes = fallbacks;
  }

  private Map<String, DirectorFile> filesOf(DataPlaneKind kind) {
    Map<String, DirectorFile> matching = new LinkedHashMap<>(files);
    matching.values().removeIf(file -> file.dataPlane() != kind);
    return matching;
  }

  private DataPlane planeOf(String file) {
    return planes.get(files.get(file).dataPlane());
  }

  private void updateNftablesMarker(boolean used) {
    try {
      if (used) {
        Files.writeString(nftablesMarker, "");
      } else {
        Files.deleteIfExists(nftablesMarker);
      }
    } catch (IOException e) {
      context.log().warn("cannot update " + nftablesMarker + ": " + e);
    }
  }

  @Override
  public void applyDistributions(List<TrafficDistribution> distributions) {
    // This must come first: removing the nftables state may turn off IP forwarding, which IPVS
    // then turns on again.
    removeObsoleteNftables();
    Map<Boolean, List<TrafficDistribution>> byIpvs =
        distributions.stream()
            .collect(
                Collectors.partitioningBy(it -> ipvsServices.contains(it.service().virtual())));
    planes.forEach(
        (kind, plane) -> plane.applyDistributions(byIpvs.get(kind == DataPlaneKind.IPVS)));
  }

  private void removeObsoleteNftables() {
    if (nftablesObsolete) {
      nftablesObsolete = false;
      try (DataPlane plane =
          Optional.ofNullable(planes.remove(DataPlaneKind.NFTABLES)).orElseGet(nftablesFactory)) {
        plane.removeKernelState();
      }
      updateNftablesMarker(false);
    }
  }

  @Override
  public void reconcile() {
    planes.values().forEach(DataPlane::reconcile);
  }

  @Override
  public void adoptActiveFile(String file) {
    active.add(file);
    planeOf(file).adoptActiveFile(file);
  }

  @Override
  public void prepareForTakeover() {
    planes.values().forEach(DataPlane::prepareForTakeover);
  }

  @Override
  public void activateFile(String file) {
    active.add(file);
    planeOf(file).activateFile(file);
  }

  @Override
  public void deactivateFile(String file) {
    active.remove(file);
    planeOf(file).deactivateFile(file);
  }

  @Override
  public Status status() {
    List<Status> all = planes.values().stream().map(DataPlane::status).toList();
    List<BalancerFinding> allNotes = new ArrayList<>(notes);
    all.forEach(status -> allNotes.addAll(status.notes()));
    return new Status(
        all.stream().flatMap(it -> it.error().stream()).reduce((a, b) -> a + "; " + b),
        all.stream().flatMap(it -> it.warnings().stream()).toList(),
        allNotes,
        all.stream().flatMap(it -> it.fullServers().stream()).collect(Collectors.toSet()));
  }

  @Override
  public void removeKernelState() {
    removeObsoleteNftables();
    planes.values().forEach(DataPlane::removeKernelState);
    updateNftablesMarker(false);
  }

  @Override
  public void close() {
    planes.values().forEach(DataPlane::close);
  }
}
