package heartbeat4j.protocol.resources.admin;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the administrative settings mean for the ownership rules at one moment.
 *
 * @param firstDisabled for each line that runs only in part, the resource at which it ends
 * @param unmanaged groups that are not monitored, started, stopped or moved
 * @param unprobed those of them of which this node does not know whether they still run here
 * @param wholeCluster maintenance is on for all groups, so nothing is gained by fencing
 */
public record Restrictions(
    Set<NodeName> standby,
    Set<GroupName> disabled,
    Map<GroupName, Resource> firstDisabled,
    Set<GroupName> unmanaged,
    Set<GroupName> unprobed,
    boolean wholeCluster) {
  public static final Restrictions NONE =
      new Restrictions(
          new TreeSet<>(),
          new TreeSet<>(),
          new TreeMap<>(),
          new TreeSet<>(),
          new TreeSet<>(),
          /* wholeCluster= */ false);

  public Restrictions {
    standby = Collections.unmodifiableSet(standby);
    disabled = Collections.unmodifiableSet(disabled);
    firstDisabled = Collections.unmodifiableMap(firstDisabled);
    unmanaged = Collections.unmodifiableSet(unmanaged);
    unprobed = Collections.unmodifiableSet(unprobed);
  }
}
