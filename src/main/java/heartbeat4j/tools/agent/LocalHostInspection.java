package heartbeat4j.tools.agent;

import heartbeat4j.daemon.config.LocalHostFacts;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.address.AddressProbe;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.ConflictSearch;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.tools.remote.Reachability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Examines this host. */
public record LocalHostInspection(RuntimePaths paths) implements HostInspection {
  /** The total time of the ARP probes or neighbour solicitations. */
  private static final Duration PROBE_TIME = Duration.ofMillis(600);

  @Override
  public Service service(String resource) {
    return new ServiceInspector(
            paths,
            new LocalHostFacts(paths.configuration(), Optional.empty()),
            Systemctl.ofThisHost())
        .inspect(Resource.parse(resource));
  }

  @Override
  public Optional<String> ownerOf(String address) {
    List<AddressResource> resources = AddressResource.of(Resource.parse(address)).stream().toList();
    return ConflictSearch.find(resources, PROBE_TIME, List.of()).values().stream()
        .filter(it -> it.origin() != ConflictSearch.Origin.PROXY)
        .flatMap(it -> ownerIn(it.answer()).stream())
        .findFirst();
  }

  private static Optional<String> ownerIn(AddressProbe.Answer answer) {
    return answer instanceof AddressProbe.Answer.Taken(var mac)
        ? Optional.of(mac.toString())
        : Optional.empty();
  }

  @Override
  public List<String> startObstacles() {
    // With other directories, the daemon is started without the unit.
    boolean masked =
        paths.equals(RuntimePaths.of(Map.of()))
            && Systemctl.ofThisHost().show("heartbeat.service").isMasked();
    return masked
        ? List.of("heartbeat.service is masked; run there: systemctl unmask heartbeat")
        : List.of();
  }

  @Override
  public Reachability reach(String host) {
    return Reachability.of(host, Reachability.SSH_PORT);
  }
}
