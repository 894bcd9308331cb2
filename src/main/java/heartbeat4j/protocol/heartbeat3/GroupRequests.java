package heartbeat4j.protocol.heartbeat3;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.ResourceTable;
import java.time.Duration;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Heartbeat 1's failback ({@code auto_failback legacy}) with a Heartbeat 3 peer. The preferred node
 * requests its groups individually; the holder stops each one and responds. There are no resource
 * reports.
 *
 * <pre>
 * asker:  ip-request ipaddr=GROUP --> waits --ip-request-resp--> starts it
 * holder: ip-request --> stops it --all stopped--> ip-request-resp
 * </pre>
 */
final class GroupRequests {
  /** The interval between requests for a group; the peer may first have to stop it. */
  static final Duration REQUEST_INTERVAL = Duration.ofSeconds(30);

  private final Transmitter transmitter;
  private final ResourceTable resources;
  private final Outbox outbox;

  /**
   * A request, with the last sequence number received before it; older messages are no response.
   */
  private record PendingRequest(Moment retryAt, long afterSequence) {
    static final PendingRequest NOT_SENT = new PendingRequest(Moment.NEVER, Long.MAX_VALUE);
  }

  private final TreeMap<GroupName, PendingRequest> awaited = new TreeMap<>();
  private final TreeMap<GroupName, Boolean> pendingResponses = new TreeMap<>();
  private boolean peerHasRequested;
  private Moment wake = Moment.NEVER;

  GroupRequests(Transmitter transmitter, ResourceTable resources, Outbox outbox) {
    this.transmitter = transmitter;
    this.resources = resources;
    this.outbox = outbox;
  }

  /** The peer is gone: discards all pending requests. */
  void reset() {
    awaited.clear();
    pendingResponses.clear();
    peerHasRequested = false;
  }

  /** The peer has restarted, so all requests must be repeated. */
  void markRequestsUnsent() {
    awaited.replaceAll((_, _) -> PendingRequest.NOT_SENT);
    pendingResponses.clear();
    peerHasRequested = false;
  }

  /** Whether the peer has requested a group in its current generation. */
  boolean hasPeerRequested() {
    return peerHasRequested;
  }

  /** Whether the peer is waiting for one of its groups. */
  boolean hasPendingResponses() {
    return !pendingResponses.isEmpty();
  }

  /** Groups that the other node may still hold. */
  Set<GroupName> awaitedGroups() {
    return new TreeSet<>(awaited.keySet());
  }

  /**
   * Requests every local group, including any that a previous daemon left running here, since the
   * peer may have taken it over meanwhile.
   */
  void queueLocalGroupRequests() {
    awaited.clear();
    for (GroupName group : resources.groupNames(Holdings.LOCAL)) {
      awaited.put(group, PendingRequest.NOT_SENT);
    }
  }

  /** Handles the peer's request for one of its groups. */
  void onRequest(LegacyPeerState peerState, String key) {
    peerHasRequested = true;
    GroupName group = new GroupName(key);
    if (resources.isInResourceSets(group, Holdings.LOCAL)) {
      outbox.log(
          WARN,
          "ip-request from %s for %s ignored: this node is the preferred node"
              .formatted(peerState.name(), key));
      return;
    }
    boolean heldHere = !resources.isReleased(group);
    pendingResponses.put(group, heldHere);
    outbox.logDecision(
        INFO,
        "%s wants resource group %s".formatted(peerState.name(), key),
        heldHere ? "the peer is the preferred node" : "the group is not running on this node");
  }

  /** The other node has stopped a group, or does not run it. */
  void onResponse(LegacyPeerState peerState, long sequence, Body.GroupRequestAnswer answer) {
    GroupName group = new GroupName(answer.group());
    PendingRequest request = awaited.getOrDefault(group, PendingRequest.NOT_SENT);
    if (sequence > request.afterSequence()) {
      awaited.remove(group);
      outbox.logDecision(
          INFO,
          "received ip-request-resp %s %s %s"
              .formatted(answer.group(), answer.ok(), answer.weOwn()),
          peerState.name() + " is no longer running the group",
          "%s has released group %s".formatted(peerState.name(), group));
    }
  }

  /** A rejoining node sends no requests or responses. */
  void suspend() {
    wake = Moment.NEVER;
  }

  /** Sends the requests and responses that are due. */
  void sendDue(Moment now, LegacyPeerState peerState) {
    wake = Moment.NEVER;
    if (awaited.isEmpty() && pendingResponses.isEmpty()) {
      return;
    }
    if (peerState.peer().state().equals(Peer.ACTIVE)) {
      awaited.replaceAll((group, request) -> requestIfDue(now, peerState.peer(), group, request));
      wake =
          awaited.values().stream()
              .map(PendingRequest::retryAt)
              .min(Moment::compareTo)
              .orElse(Moment.NEVER);
    }
    pendingResponses
        .entrySet()
        .removeIf(each -> {
          if (!resources.isReleased(each.getKey())) {
            return false;
          }
          String weOwn = each.getValue() ? "yes" : "no";
          transmitter.sendTo(
              peerState.peer(), new Body.GroupRequestAnswer(each.getKey().text(), weOwn, "OK"));
          return true;
        });
  }

  private PendingRequest requestIfDue(
      Moment now, Peer peer, GroupName group, PendingRequest request) {
    boolean first = request.equals(PendingRequest.NOT_SENT);
    if (!first && !now.hasReached(request.retryAt())) {
      return request;
    }
    transmitter.send(new Body.GroupRequest(group.text()));
    long afterSequence = first ? peer.receiveWindow().highestSequence() : request.afterSequence();
    return new PendingRequest(now.plus(REQUEST_INTERVAL), afterSequence);
  }

  Moment wakeAt() {
    return wake;
  }
}
