package heartbeat4j.tools.agent;

import heartbeat4j.tools.remote.Reachability;
import java.util.List;
import java.util.Optional;

/** Examines a host and its network, and changes nothing. */
public interface HostInspection {
  /**
   * The state of a resource before the cluster manages it.
   *
   * @param remedy how to stop it and to keep it from starting at boot, as far as it does either
   * @param unmonitorable why its status action would not show whether it runs
   */
  record Service(
      boolean installed,
      boolean running,
      boolean startsAtBoot,
      String remedy,
      Optional<String> unmonitorable) {}

  /** Inspects a resource, written as in haresources. */
  Service service(String resource);

  /** The MAC address of another host that uses this virtual IP, written as in haresources. */
  Optional<String> ownerOf(String address);

  /** Why heartbeat cannot be started here, each with its remedy. */
  List<String> startObstacles();

  /** Probes a host name or an IP address from this host. */
  Reachability reach(String host);
}
