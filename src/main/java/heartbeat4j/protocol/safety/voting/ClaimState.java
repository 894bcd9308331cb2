package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.resources.Reclaim;
import heartbeat4j.protocol.resources.ResourceTable;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The state of this node's claim on one {@link Bundle}. Other packages can only read it; {@link
 * Candidacy} alone changes it.
 */
public final class ClaimState {
  /** What has led to the present stance, where that affects the next transition. */
  enum Cause {
    ORDINARY,
    /** In the stance FOUND: a reload has moved running groups into this bundle. */
    REGROUPED,
    /** In the stance RELEASING: a start has failed, so the release ends in the stance UNFIT. */
    FAILED_START,
    /** In the stance UNFIT: the start has failed under the previous daemon. */
    INHERITED
  }

  private final ResourceTable resources;
  private Bundle bundle;
  private Stance stance = Stance.IDLE;
  private Cause cause = Cause.ORDINARY;
  private Moment since;
  private Optional<Handover> handover = Optional.empty();

  ClaimState(Moment now, Bundle bundle, ResourceTable resources) {
    this.since = now;
    this.bundle = bundle;
    this.resources = resources;
  }

  void setBundle(Bundle changed) {
    bundle = changed;
  }

  void setStance(Moment now, Stance next, Cause nextCause) {
    stance = next;
    cause = nextCause;
    since = now;
  }

  void setHandover(Optional<Handover> next) {
    handover = next;
  }

  void requestReclaim(Reclaim reclaim) {
    bundle.groupNames().forEach(it -> resources.requestReclaim(it, reclaim));
  }

  public Bundle bundle() {
    return bundle;
  }

  public GroupName name() {
    return bundle.name();
  }

  public Stance stance() {
    return stance;
  }

  public boolean isFailedStartInherited() {
    return cause == Cause.INHERITED;
  }

  Cause cause() {
    return cause;
  }

  /** When the present stance began. */
  public Moment stanceEnteredAt() {
    return since;
  }

  /** The node that this one has named as the next owner, until that node has taken over. */
  public Optional<Handover> handover() {
    return handover;
  }

  /** Whether haresources allows the node to own the bundle. */
  public boolean mayBeOwnedBy(NodeName node) {
    return bundle.order().contains(node);
  }

  /** Whether none of the bundle's resources runs here. */
  public boolean areAllGroupsStopped() {
    return bundle.allGroupsMatch(resources::isReleased);
  }

  /** Whether this node owns the bundle, but some resource has never started here. */
  public boolean hasUnstartedResources() {
    return stance == Stance.OWNING && !bundle.allGroupsMatch(resources::hasStartedAllSinceAcquired);
  }

  /** The bundle's resources that may be active here. */
  List<Resource> activeResources() {
    return bundle.groupNames().stream()
        .flatMap(it -> resources.activeResources(it).stream())
        .toList();
  }

  /** Whether every group of the bundle runs here, apart from the exempted ones. */
  public boolean isRunningExcept(Predicate<GroupName> exempted) {
    return bundle.allGroupsMatch(it -> resources.isRunning(it) || exempted.test(it));
  }

  /** Whether a previous daemon left the bundle running and this one does not own it yet. */
  boolean isLeftByPreviousDaemon() {
    return stance == Stance.FOUND && cause != Cause.REGROUPED;
  }

  /** Whether the bundle has failed to start here, now or recently. */
  public boolean hasRecentStartFailure() {
    return stance == Stance.UNFIT || cause == Cause.FAILED_START || hasFailedGroup();
  }

  public boolean hasFailedGroup() {
    return bundle.anyGroupMatches(resources::hasStartFailed);
  }

  /** Whether a service is down here, and its monitor has no restart left. */
  public boolean hasFailedService() {
    return bundle.anyGroupMatches(resources::hasFailedService);
  }

  /** The names of the groups that have failed here, for messages. */
  public String failedGroupNames() {
    return bundle.groupNames().stream()
        .filter(resources::hasStartFailed)
        .map(GroupName::text)
        .collect(Collectors.joining(", "));
  }
}
