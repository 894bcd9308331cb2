package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.VirtualRoute;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import java.util.List;
import java.util.Optional;

/**
 * VRRP instances that move together and become one line of haresources.
 *
 * @param syncGroup the vrrp_sync_group that binds them, if there is one
 * @param resources the group's resources; at least one
 * @param routes the routes and rules among the resources
 * @param nopreempt whether one of its instances does not preempt, on any host
 */
record ImportedGroup(
    Optional<VrrpInstance> syncGroup,
    List<VrrpInstance> members,
    NodeRanking ranking,
    List<String> resources,
    List<PerNode<VirtualRoute>> routes,
    boolean nopreempt) {
  /** Followed by one or more zeros, the first resource of a group without a virtual IP. */
  static final String PLACEHOLDER = "Delay::";

  boolean hasVirtualIp() {
    return !haresourcesName().startsWith(PLACEHOLDER);
  }

  VrrpInstance firstInstance() {
    return members.getFirst();
  }

  /** The name of the sync group, or else of the instance. */
  String keepalivedName() {
    return syncGroup.orElse(firstInstance()).name;
  }

  /** The name by which ha.cf directives refer to the group. */
  String haresourcesName() {
    return resources.getFirst();
  }
}
