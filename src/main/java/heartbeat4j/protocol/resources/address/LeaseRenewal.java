package heartbeat4j.protocol.resources.address;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.resources.address.AddressEntry.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Renews the kernel lifetime of held addresses and reports those that disappear. A renewal only
 * ever follows a heartbeat, so peers can compute the latest expiry from the last one they received.
 */
final class LeaseRenewal {
  /** An unconfirmed renewal is repeated with each heartbeat, but not faster than this. */
  private static final Duration RETRY = Duration.ofMillis(100);

  /** Long enough for programs that wait for address changes to settle, such as ntpd. */
  private static final long INTERVAL_MILLIS_MAX = 5000;

  private static final int RENEWALS_PER_LEASE = 3;

  private final AddressContext context;
  private OptionalInt seconds = OptionalInt.empty();
  private Optional<Moment> lastHeartbeat = Optional.empty();
  private Moment lastRequest = Moment.LONG_AGO;

  LeaseRenewal(AddressContext context) {
    this.context = context;
  }

  OptionalInt leaseSeconds() {
    return seconds;
  }

  void onAddressesAdopted(AddressEvent.Adopted event) {
    for (Vip vip : event.vips()) {
      AddressEntry entry = context.getOrCreateEntry(vip, event.group());
      entry.supportsLease = true;
      entry.transitionTo(State.HELD);
    }
    if (event.expiring()) {
      // If the first heartbeat carries no lease, that is a change and makes them permanent.
      seconds = OptionalInt.of(AddressLease.SECONDS_MAX);
    }
  }

  /** An address is about to be added; returns whether with a lifetime. */
  boolean tryGrantLease(AddressEntry entry) {
    entry.renewedAt = lastHeartbeat;
    if (entry.unrenewable) {
      // Better a permanent address than one that expires every few seconds.
      context.log(
          ERROR, entry.vip + " is added without a lease: " + entry.renewalError.orElseThrow());
      return false;
    }
    entry.renewalError = Optional.empty();
    return entry.supportsLease && seconds.isPresent() && lastHeartbeat.isPresent();
  }

  void onHeartbeatSent(Moment now, OptionalInt lease) {
    boolean changed = !lease.equals(seconds);
    seconds = lease;
    lastHeartbeat = Optional.of(now);
    if (changed || (lease.isPresent() && isRenewalDue(now, lease.getAsInt()))) {
      requestRenewal(now);
    }
  }

  /** Each renewal wakes every netlink listener on the host, so most heartbeats skip it. */
  private boolean isRenewalDue(Moment now, int lease) {
    long interval = Math.min(lease * 1000L / RENEWALS_PER_LEASE, INTERVAL_MILLIS_MAX);
    Moment nextHeartbeat = now.plus(context.policy.timing().keepalive());
    if (!lastRequest.plus(Duration.ofMillis(interval)).hasReached(nextHeartbeat)) {
      return true;
    }
    for (AddressEntry entry : context.entries()) {
      if (entry.isLeaseManaged() && !entry.renewalConfirmed) {
        return !lastRequest.plus(RETRY).hasReached(nextHeartbeat);
      }
    }
    return false;
  }

  private void requestRenewal(Moment now) {
    List<Vip> held = new ArrayList<>();
    List<Vip> adding = new ArrayList<>();
    for (AddressEntry entry : context.entries()) {
      if (entry.isLeaseManaged()) {
        entry.renewalConfirmed = false;
        (entry.isInState(State.HELD) ? held : adding).add(entry.vip);
      }
    }
    if (!held.isEmpty() || !adding.isEmpty()) {
      lastRequest = now;
      context.emit(new AddressAction.Renew(seconds, held, adding));
    }
  }

  void onRenewed(Moment now, AddressEvent.Renewed event) {
    for (Vip vip : event.renewed()) {
      context.findEntry(vip).ifPresent(entry -> confirmRenewal(entry, event.at()));
    }
    for (AddressEntry entry : context.entries()) {
      String error = event.refused().get(entry.vip.id());
      if (error != null && entry.isLeaseManaged()) {
        entry.renewalError = Optional.of(error);
      }
    }
    onAddressesRemoved(now, event.missing(), "its interface");
  }

  private static void confirmRenewal(AddressEntry entry, Moment at) {
    entry.renewalConfirmed = true;
    entry.renewedAt = Optional.of(at);
    entry.renewalError = Optional.empty();
    entry.unrenewable = false;
  }

  void onAddressesRemoved(Moment now, List<Vip> vips, String from) {
    for (Vip vip : vips) {
      context
          .findEntry(vip)
          .filter(entry -> entry.isLeaseManaged() && entry.isInState(State.HELD))
          .ifPresent(entry -> reportLoss(now, entry, from));
    }
  }

  private void reportLoss(Moment now, AddressEntry entry, String from) {
    long age = entry.renewedAt.map(at -> now.since(at).toSeconds()).orElse(0L);
    // The kernel counts whole seconds, and the first lifetime may be one second shorter.
    boolean expired = seconds.isPresent() && age >= Math.max(1, seconds.getAsInt() - 1);
    String cause = expired ? expiryReason(entry) : "another program removed it from " + from;
    entry.transitionTo(State.ABSENT);
    entry.unrenewable = entry.renewalError.isPresent();
    entry.losses++;
    context.reportToNode(new Event.AddressLost(entry.group, entry.vip.address(), cause, expired));
  }

  private String expiryReason(AddressEntry entry) {
    String stalled = "this node stalled or was too busy to renew it";
    return "its lease of %d s expired: %s"
        .formatted(seconds.getAsInt(), entry.renewalError.orElse(stalled));
  }

  List<Vip> managedVips() {
    return context.entries().stream()
        .filter(AddressEntry::isLeaseManaged)
        .map(it -> it.vip)
        .toList();
  }

  void removeLeasedAddresses() {
    List<Vip> vips = managedVips();
    if (seconds.isPresent() && !vips.isEmpty()) {
      vips.forEach(vip -> context.findEntry(vip).orElseThrow().transitionTo(State.ABSENT));
      context.emit(new AddressAction.Drop(vips));
    }
  }

  void extendLeases(Moment until) {
    List<Vip> vips = managedVips();
    if (!vips.isEmpty() && !(context.policy.lease() instanceof AddressLease.Off)) {
      context.emit(new AddressAction.Extend(vips, until));
    }
  }
}
