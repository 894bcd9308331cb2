package heartbeat4j.protocol.resources.address;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Turns a probe result into a verdict: a peer that still answers is waited for until its lease has
 * expired, and the address of a non-cluster host is not taken unless ha.cf says so.
 */
final class ConflictRules {
  /** The minimum wait for a peer that still answers. */
  private static final Duration WAIT_MIN = Duration.ofSeconds(2);

  private final AddressContext context;

  /** The addresses of one group share one wait. */
  private final Map<GroupName, Moment> waitingSince = new TreeMap<>();

  /** One conflict under evaluation. */
  private record Case(Moment now, GroupName group, Vip vip, ProbeResult.Conflict conflict) {
    String describe(String verb, String host) {
      return "address %s is %s by %s on %s".formatted(vip, verb, host, conflict.on());
    }
  }

  ConflictRules(AddressContext context) {
    this.context = context;
  }

  /** The group's start is over; the next one waits again. */
  void resetReleaseWait(GroupName group) {
    waitingSince.remove(group);
  }

  boolean isAnyPeerSilent(Moment now) {
    return findPeer(it -> isSilent(now, it)).isPresent();
  }

  AddressVerdict evaluate(Moment now, GroupName group, Vip vip, ProbeResult result) {
    return switch (result) {
      case ProbeResult.Free _ -> AddressVerdict.FREE;
      case ProbeResult.NoInterface(String reason) ->
          refuseWithoutInterface(vip, reason, "an interface is available");
      case ProbeResult.Failed(String reason) ->
          evaluateInconclusiveProbe(now, "cannot probe for address %s: %s".formatted(vip, reason));
      case ProbeResult.Proxied(String mac, String on) ->
          evaluateInconclusiveProbe(
              now,
              "address %s: the reply from %s on %s comes from a proxy, not a host"
                  .formatted(vip, mac, on));
      case ProbeResult.Conflict conflict -> evaluateConflict(new Case(now, group, vip, conflict));
    };
  }

  static AddressVerdict refuseWithoutInterface(Vip vip, String reason, String when) {
    return new AddressVerdict.Refuse(
        "address %s has no usable interface: %s; it will be added when %s"
            .formatted(vip, reason, when),
        AddressVerdict.Retry.WHEN_INTERFACE_EXISTS);
  }

  /** Without evidence from the network, only the expiry of every silent peer's lease counts. */
  private AddressVerdict evaluateInconclusiveProbe(Moment now, String line) {
    Moment expiry = Moment.LONG_AGO;
    for (Peer peer : context.cluster.peers()) {
      expiry = Moment.later(expiry, leaseExpiry(now, peer));
    }
    if (now.hasReached(expiry)) {
      return takeWithNotice(INFO, line);
    }
    context.log(INFO, line + "; waiting for the lease of a silent peer to expire");
    return new AddressVerdict.Wait(expiry);
  }

  private AddressVerdict evaluateConflict(Case it) {
    String mac = it.conflict().mac();
    Optional<Peer> identified =
        it.conflict()
            .source()
            .flatMap(source -> findPeer(p -> p.endpoints().sources().contains(source)))
            .or(() -> findPeer(p -> p.endpoints().macs().contains(mac)));
    if (identified.isPresent()) {
      return evaluatePeerConflict(it, identified.get(), mac + ", " + identified.get().name());
    }
    boolean probing = it.conflict().evidence() == ProbeResult.Evidence.PROBE;
    Optional<Peer> suspect = findSuspectPeer(it);
    if (suspect.isEmpty()) {
      return probing && !isWaitOver(it, Moment.LONG_AGO)
          ? deferUntilReleased(it, Moment.LONG_AGO, it.describe("being probed", mac) + " too")
          : evaluateOtherHostConflict(it);
    }
    String host = mac + ", possibly " + suspect.get().name();
    if (probing || suspect.get().wasSeenByAnyGeneration()) {
      return evaluatePeerConflict(it, suspect.get(), host + ", which is dead,");
    }
    // A peer that never sent a heartbeat may be serving clients behind a firewall.
    String used = it.describe("used", host + ", from which no heartbeat was ever received,");
    return context.addressPolicy.takeOnConflict()
        ? evaluateOtherHostConflict(it)
        : refuseWhileUsed(used, AddressVerdict.Retry.WHEN_UNUSED_BY_UNSEEN_PEER);
  }

  /**
   * Finds the silent peer that may be the conflicting host. If the MAC address leaves several
   * possible, it is the peer whose lease expires last.
   */
  private Optional<Peer> findSuspectPeer(Case it) {
    boolean macHidden = it.conflict().evidence() == ProbeResult.Evidence.PING;
    return context.cluster.peers().stream()
        .filter(peer -> isSilent(it.now(), peer) && !peer.hasShutDownCleanly())
        .filter(peer -> macHidden || peer.endpoints().macs().isEmpty())
        .max(Comparator.comparing(peer -> leaseExpiry(it.now(), peer)));
  }

  private AddressVerdict evaluatePeerConflict(Case it, Peer peer, String host) {
    Moment expiry = leaseExpiry(it.now(), peer);
    String used = it.describe("still used", host);
    if (!isWaitOver(it, expiry)) {
      return deferUntilReleased(it, expiry, used);
    }
    // Only a running daemon keeps an address beyond its lease.
    boolean renewed = !expiry.equals(Moment.LONG_AGO) && context.host.supportsLease(it.vip());
    if (renewed && !context.addressPolicy.takeOnConflict()) {
      return refuseWhileUsed(
          used
              + " after its lease should have expired: the peer is"
              + " probably running, check the heartbeat links");
    }
    double waited = it.now().since(waitingSince.get(it.group())).toMillis() / 1000.0;
    return takeWithNotice(
        WARN,
        "acquiring address %s although %s still answers for it on %s after %.1f s"
            .formatted(it.vip(), host, it.conflict().on(), waited));
  }

  private AddressVerdict evaluateOtherHostConflict(Case it) {
    String used = it.describe("used", it.conflict().mac());
    return context.addressPolicy.takeOnConflict()
        ? takeWithNotice(WARN, used + "; acquiring it anyway (ha.cf: address_conflict take)")
        : new AddressVerdict.Refuse(
            used + "; not acquiring it", AddressVerdict.Retry.LIKE_ANY_FAILED_START);
  }

  private boolean isWaitOver(Case it, Moment expiry) {
    Moment since = waitingSince.get(it.group());
    return since != null && it.now().hasReached(Moment.later(since.plus(WAIT_MIN), expiry));
  }

  private AddressVerdict deferUntilReleased(Case it, Moment expiry, String line) {
    Moment now = it.now();
    if (waitingSince.putIfAbsent(it.group(), now) == null) {
      long millis = Moment.later(now.plus(WAIT_MIN), expiry).since(now).toMillis();
      context.log(
          WARN,
          line + "; waiting up to %d s for its release".formatted(Math.ceilDiv(millis, 1000)));
    }
    return new AddressVerdict.Wait(
        now.plus(Durations.divide(context.addressPolicy.probe().orElseThrow(), 4)));
  }

  private static AddressVerdict takeWithNotice(Notice.Level level, String line) {
    return new AddressVerdict.Take(Optional.of(new Notice(level, line, "")));
  }

  private static AddressVerdict refuseWhileUsed(String line) {
    return refuseWhileUsed(line, AddressVerdict.Retry.WHEN_UNUSED);
  }

  private static AddressVerdict refuseWhileUsed(String line, AddressVerdict.Retry retry) {
    return new AddressVerdict.Refuse(line + "; not acquiring it while that host answers", retry);
  }

  /** Long ago for a peer that is not silent, has shut down cleanly, or has no lease. */
  private Moment leaseExpiry(Moment now, Peer peer) {
    return isSilent(now, peer) && !peer.hasShutDownCleanly()
        ? peer.addressExpiryDelay().map(peer.lastHeartbeatAt()::plus).orElse(Moment.LONG_AGO)
        : Moment.LONG_AGO;
  }

  private boolean isSilent(Moment now, Peer peer) {
    return peer.isSilentFor(now, context.policy.timing().deadtime());
  }

  private Optional<Peer> findPeer(Predicate<Peer> test) {
    return context.cluster.peers().stream().filter(test).findFirst();
  }
}
