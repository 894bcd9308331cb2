package heartbeat4j.balancer.dataplane;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.protocol.model.BalancerFinding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Programs one kernel mechanism that forwards connections to real servers. It runs on standby nodes
 * too. All methods are called on one thread, and may block.
 */
public interface DataPlane extends AutoCloseable {
  /** The files to serve from the next {@link #applyDistributions} on, by name. */
  void configure(Map<String, DirectorFile> files);

  /**
   * Makes the kernel forward according to the traffic distributions. The first call adopts what an
   * earlier daemon left in the kernel. A failure is reported by {@link #status} and retried by
   * {@link #reconcile}.
   *
   * @param distributions one for each configured service
   */
  void applyDistributions(List<TrafficDistribution> distributions);

  /**
   * Restores kernel state that is missing or was altered, and does periodic work. Called ten times
   * a second, also before the first {@link #applyDistributions}.
   */
  void reconcile();

  /** The virtual IPs of a file were on this node before the daemon started. */
  void adoptActiveFile(String file);

  /** Virtual IPs may move to this node soon. */
  default void prepareForTakeover() {}

  /** The virtual IPs of a file have moved to this node. {@link #applyDistributions} follows. */
  void activateFile(String file);

  /** The virtual IPs of a file are leaving this node. Takes effect before it returns. */
  void deactivateFile(String file);

  Status status();

  /** Removes this data plane's state from the kernel. */
  void removeKernelState();

  /** Releases processes and sockets; forwarding continues. */
  @Override
  void close();

  /**
   * The state of a data plane.
   *
   * @param error why the kernel does not forward as it should; makes the node unhealthy
   * @param warnings problems that need an operator but no failover
   * @param notes facts for {@code ha status} that are not problems
   * @param fullServers real servers at their connection limit
   */
  record Status(
      Optional<String> error,
      List<String> warnings,
      List<BalancerFinding> notes,
      Set<Server> fullServers) {
    public static final Status OK = new Status(Optional.empty(), List.of(), List.of(), Set.of());

    public Status {
      warnings = List.copyOf(warnings);
      notes = List.copyOf(notes);
      fullServers = Set.copyOf(fullServers);
    }
  }

  /** A real server of one virtual service. */
  record Server(ServiceAddress service, Endpoint endpoint) {}
}
