package heartbeat4j.protocol.safety.resourcechange;

import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;

/** What {@link ResourceExclusion} must know about the resources of this node. */
public interface LocalResources {
  /** Every resource from the beginning of its start or probe until it is known to be stopped. */
  List<Resource> possiblyRunningResources();

  /** The resources of the groups that this node has not given up; it starts no others. */
  List<Resource> wantedResources();

  /**
   * The possibly running resources of each group that a changed haresources has given other nodes
   * or running resources, until this node has been voted the owner of that group.
   */
  List<Resource> inheritedResources();

  /** Whether running resources have yet to be regrouped or stopped to match haresources. */
  boolean isRegrouping();
}
