package heartbeat4j.tools.cluster;

import heartbeat4j.tools.agent.HostInspection;
import heartbeat4j.tools.remote.Reachability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A host on which, by default, all services are stopped and no other host answers. */
final class MockInspection implements HostInspection {
  final Map<String, Service> services = new HashMap<>();
  final Map<String, Reachability> hosts = new HashMap<>();
  final List<String> obstacles = new ArrayList<>();
  Optional<String> addressOwner = Optional.empty();

  @Override
  public Service service(String resource) {
    return services.getOrDefault(resource, new Service(true, false, false, "", Optional.empty()));
  }

  @Override
  public Optional<String> ownerOf(String address) {
    return addressOwner;
  }

  @Override
  public List<String> startObstacles() {
    return obstacles;
  }

  @Override
  public Reachability reach(String host) {
    return hosts.getOrDefault(host, Reachability.SILENT);
  }
}
