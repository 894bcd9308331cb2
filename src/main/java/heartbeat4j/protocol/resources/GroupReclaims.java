package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Schedules the {@link Reclaim} of one running group. It needs no timer, because the groups are
 * evaluated at each heartbeat while one is pending.
 */
final class GroupReclaims {
  /**
   * The wait after the other node has reported its stop. Its notify commands begin only then, and
   * could undo an earlier claim.
   */
  private static final Duration DELAY = Duration.ofSeconds(5);

  /** A provider's API may still be unreachable just after a partition. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final Outbox outbox;
  private Optional<Reclaim> requested = Optional.empty();
  private Moment dueAt = Moment.LONG_AGO;
  private Optional<String> notificationReason = Optional.empty();

  /** The cloud addresses to be started again; one whose start fails goes to the end. */
  private final List<Resource> addresses = new ArrayList<>();

  /** Set when such a start fails; cleared when no address is left. */
  private boolean failed;

  GroupReclaims(Outbox outbox) {
    this.outbox = outbox;
  }

  /** Requests that are not due yet are merged, and keep the first reason. */
  void request(Reclaim reclaim) {
    if (requested.isEmpty() || (reclaim.notifies() && !requested.get().notifies())) {
      requested = Optional.of(reclaim);
    }
    postpone();
  }

  /** Begins the wait again, because another node may still run the group. */
  void postpone() {
    if (requested.isPresent()) {
      dueAt = outbox.now().plus(DELAY);
    }
  }

  /** The group stops here, and its next start claims everything anyway. */
  void cancel() {
    requested = Optional.empty();
    notificationReason = Optional.empty();
    addresses.clear();
    failed = false;
  }

  void continueFrom(GroupReclaims previous) {
    requested = previous.requested;
    dueAt = previous.dueAt;
    addresses.addAll(previous.addresses);
    failed = previous.failed;
  }

  /** Takes on what is outstanding for a resource that a reload has moved to this group. */
  void adopt(Resource resource, GroupReclaims from) {
    from.requested.ifPresent(this::request);
    if (from.addresses.contains(resource) && !addresses.contains(resource)) {
      addresses.add(resource);
      failed |= from.failed;
    }
  }

  /** Begins a request that is due; returns the index of the address to start now. */
  Optional<Integer> advance(Moment now, Group line) {
    if (!isPending() || !now.hasReached(dueAt)) {
      return Optional.empty();
    }
    requested.ifPresent(it -> begin(it, line));
    addresses.retainAll(line.resources());
    failed &= !addresses.isEmpty();
    return addresses.stream().findFirst().map(line.resources()::indexOf);
  }

  private void begin(Reclaim reclaim, Group line) {
    requested = Optional.empty();
    line.resources().stream()
        .filter(it -> ResourceIdentity.isCloudAddress(it) && !addresses.contains(it))
        .filter(it -> reclaim.notifies() || !ResourceIdentity.isInterruptedByStart(it))
        .forEach(addresses::add);
    if (reclaim.notifies()) {
      notificationReason = Optional.of(reclaim.reason());
    }
    if (reclaim.notifies() || !addresses.isEmpty()) {
      outbox.logDecision(
          INFO, "Claiming resource group %s again".formatted(line.name()), reclaim.reason());
    }
  }

  /** A failure does not stop the group, since the address may well lead here already. */
  void onStartFinished(Moment now, ScriptResult result) {
    if (addresses.isEmpty()) {
      return;
    }
    Resource address = addresses.removeFirst();
    if (result.succeeded()) {
      failed &= !addresses.isEmpty();
      return;
    }
    addresses.add(address);
    failed = true;
    dueAt = now.plus(RETRY);
    outbox.logDecision(
        ERROR,
        "%s may still lead to another node; retrying in %s"
            .formatted(address, Formats.seconds(RETRY)),
        result.describeForLog(Verb.START));
  }

  boolean isPending() {
    return requested.isPresent() || !addresses.isEmpty();
  }

  boolean hasFailed() {
    return failed;
  }

  /** Present once for each notification that is to be repeated. */
  Optional<String> takeNotificationReason() {
    Optional<String> reason = notificationReason;
    notificationReason = Optional.empty();
    return reason;
  }
}
