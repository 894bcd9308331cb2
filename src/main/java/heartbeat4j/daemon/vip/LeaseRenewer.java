package heartbeat4j.daemon.vip;

import heartbeat4j.linux.BootClock;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.HostAddresses;
import heartbeat4j.linux.netlink.AddressChange;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Lifetime;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.NetlinkAnswer;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.AddressLease;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Renews the kernel lifetime of virtual IPs on its own thread, and only after a heartbeat: a hung
 * daemon renews nothing, and a slow kernel delays no heartbeat.
 */
public final class LeaseRenewer {
  /**
   * Further renewals are dropped; the next heartbeat submits a new one. A removal is never
   * repeated, so it is always queued; there is at most one for each time an address was added.
   */
  private static final int REQUESTS_MAX = 4;

  /** A request to the renewer's thread. */
  sealed interface Request {
    List<AddressResource> addresses();

    /**
     * Renews the leases, counted from the given heartbeat.
     *
     * @param added the addresses that are known to have been added
     */
    record Refresh(
        Moment heartbeat,
        Lifetime lifetime,
        List<AddressResource> addresses,
        Set<AddressResource> added)
        implements Request {}

    /**
     * Sets a final expiry time, for a daemon that is about to exit.
     *
     * @param done completed when the kernel has applied it
     */
    record Extend(Moment until, List<AddressResource> addresses, CompletableFuture<Result> done)
        implements Request {}

    /** Removes the addresses. */
    record Drop(List<AddressResource> addresses) implements Request {}
  }

  /**
   * The result of a renewal.
   *
   * @param renewed the renewed addresses
   * @param missing addresses that had been added and have disappeared
   * @param refused addresses that will expire, each with the kernel's error
   * @param errors errors to log
   */
  record Result(
      Moment at,
      Set<AddressResource> renewed,
      Set<AddressResource> missing,
      Map<AddressResource, String> refused,
      List<String> errors) {}

  private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
  private final Map<AddressResource, List<InterfaceAddress>> locatedEntries = new LinkedHashMap<>();
  private final Set<Integer> promoted = new HashSet<>();
  private final Consumer<Result> listener;
  private final NetlinkOpener netlinkOpener;
  private final Runnable onStart;
  private Optional<Netlink> socket = Optional.empty();
  private Optional<Thread> thread = Optional.empty();

  /** No located address expires before this moment; empty if unknown. */
  private Optional<Moment> validUntil = Optional.empty();

  /** Opens a netlink socket. */
  public interface NetlinkOpener {
    Netlink open() throws IOException;
  }

  /**
   * Creates the renewer; its thread starts with {@link #start} or the first request.
   *
   * @param listener receives the results on the renewer's thread
   * @param onStart runs first on that thread
   */
  LeaseRenewer(Consumer<Result> listener, NetlinkOpener netlinkOpener, Runnable onStart) {
    this.listener = listener;
    this.netlinkOpener = netlinkOpener;
    this.onStart = onStart;
  }

  /** Acquires the thread and the socket, which the host may refuse at the time of a takeover. */
  void start() {
    try {
      openSocket();
    } catch (IOException _) {
      // The first request tries again.
    }
    startThread();
  }

  private void startThread() {
    if (thread.isEmpty()) {
      thread = Optional.of(Threads.start("address lease", Threads.restarting(this::run)));
    }
  }

  private Netlink openSocket() throws IOException {
    if (socket.isEmpty()) {
      socket = Optional.of(netlinkOpener.open());
    }
    return socket.get();
  }

  /** Queues a request without blocking. */
  void submit(Request request) {
    startThread();
    if (!(request instanceof Request.Refresh)) {
      // Queued renewals are older and would override this request.
      requests.removeIf(queued -> !(queued instanceof Request.Drop));
      requests.add(request);
    } else if (requests.size() < REQUESTS_MAX) {
      requests.add(request);
    }
  }

  void close() {
    thread.ifPresent(Thread::interrupt);
  }

  private void run() {
    onStart.run();
    try {
      while (true) {
        execute(requests.take());
      }
    } catch (InterruptedException _) {
      // The daemon is exiting; any remaining address expires with its lease.
      socket.ifPresent(Netlink::close);
    }
  }

  /** A failure affects only this request; the next one opens a new socket. */
  private void execute(Request request) {
    try {
      execute(openSocket(), request);
    } catch (IOException | RuntimeException | AssertionError e) {
      socket.ifPresent(Netlink::close);
      socket = Optional.empty();
      locatedEntries.clear();
      reportFailure(request, e.getMessage() == null ? e.toString() : e.getMessage());
    }
  }

  private void execute(Netlink netlink, Request request) {
    switch (request) {
      case Request.Refresh refresh -> listener.accept(renewAfterHeartbeat(netlink, refresh));
      case Request.Extend extend -> extend.done().complete(extendForRestart(netlink, extend));
      case Request.Drop(List<AddressResource> addresses) -> deleteAddresses(netlink, addresses);
    }
  }

  private void reportFailure(Request request, String reason) {
    Map<AddressResource, String> refused = new LinkedHashMap<>();
    request.addresses().forEach(address -> refused.put(address, reason));
    List<String> errors = List.of("cannot renew the leases of virtual IPs: " + reason);
    Result result = new Result(BootClock.now(), Set.of(), Set.of(), refused, errors);
    switch (request) {
      case Request.Extend extend -> extend.done().complete(result);
      case Request.Refresh _, Request.Drop _ -> listener.accept(result);
    }
  }

  private Result renewAfterHeartbeat(Netlink netlink, Request.Refresh request) {
    Moment begin = BootClock.now();
    if (lifetimeToGrant(request, begin).isEmpty() || isLateRenewalRedundant(request, begin)) {
      return new Result(begin, Set.of(), Set.of(), Map.of(), takeOverdueErrors(request, begin));
    }
    boolean finite = !request.lifetime().isForever();
    Result result =
        renewWithRetry(
            netlink,
            request.addresses(),
            request.added(),
            finite,
            () -> lifetimeToGrant(request, BootClock.now()));
    validUntil =
        lifetimeToGrant(request, BootClock.now())
            .filter(_ -> finite && result.errors().isEmpty())
            .map(given -> begin.plus(Duration.ofSeconds(given.validSeconds())));
    if (!finite) {
      // Locate the addresses again if they get a finite lifetime later.
      locatedEntries.clear();
    }
    return result;
  }

  /** Reports a late renewal only if an address may have expired; the next heartbeat retries. */
  private List<String> takeOverdueErrors(Request.Refresh request, Moment now) {
    if (validUntil.filter(now::hasReached).isEmpty()) {
      return List.of();
    }
    validUntil = Optional.empty();
    return List.of(
        "virtual IP lease of %d s was not renewed in time: %.1f s after the heartbeat"
            .formatted(
                request.lifetime().validSeconds(),
                now.since(request.heartbeat()).toMillis() / 1000.0));
  }

  /** Whether the addresses already outlast what this late renewal would give them. */
  private boolean isLateRenewalRedundant(Request.Refresh request, Moment now) {
    Moment next =
        lifetimeToGrant(request, now)
            .map(given -> now.plus(Duration.ofSeconds(given.validSeconds())))
            .orElse(now);
    return isRenewalLate(request, now)
        && locatedEntries.keySet().containsAll(request.addresses())
        && validUntil.filter(until -> until.hasReached(next)).isPresent();
  }

  /** The full lease, or its remainder if the renewal runs late after its heartbeat. */
  private static Optional<Lifetime> lifetimeToGrant(Request.Refresh request, Moment now) {
    Lifetime fullLifetime = request.lifetime();
    if (fullLifetime.isForever() || !isRenewalLate(request, now)) {
      return Optional.of(fullLifetime);
    }
    Duration allowed =
        Duration.ofSeconds(fullLifetime.validSeconds()).plus(AddressLease.RENEWAL_DELAY_MAX);
    return Lifetime.ofRemaining(allowed.minus(now.since(request.heartbeat())));
  }

  private static boolean isRenewalLate(Request.Refresh request, Moment now) {
    return now.since(request.heartbeat()).compareTo(AddressLease.RENEWAL_DELAY_MAX) > 0;
  }

  private Result extendForRestart(Netlink netlink, Request.Extend request) {
    Result result =
        renewWithRetry(
            netlink,
            request.addresses(),
            Set.of(),
            true,
            () -> Lifetime.ofRemaining(timeUntil(request.until())));
    if (result.errors().isEmpty() && !result.renewed().containsAll(locatedEntries.keySet())) {
      String late = "no time was left to extend the leases for the next daemon";
      return new Result(result.at(), result.renewed(), result.missing(), Map.of(), List.of(late));
    }
    return result;
  }

  private static Duration timeUntil(Moment until) {
    Moment now = BootClock.now();
    return now.hasReached(until) ? Duration.ZERO : until.since(now);
  }

  /**
   * Renews the addresses, with a second attempt if any is missing.
   *
   * @param added addresses known to have been added, and so missing if they are not found
   * @param finite whether the lifetime is finite
   * @param lifetime evaluated for each address, because this thread may stall in between
   */
  private Result renewWithRetry(
      Netlink netlink,
      List<AddressResource> addresses,
      Set<AddressResource> added,
      boolean finite,
      Supplier<Optional<Lifetime>> lifetime) {
    Result first = locateAndRenew(netlink, addresses, added, finite, lifetime);
    // A missing address may have been restored on another interface, so locate it again.
    return first.missing().isEmpty()
        ? first
        : locateAndRenew(netlink, addresses, added, finite, lifetime);
  }

  private Result locateAndRenew(
      Netlink netlink,
      List<AddressResource> addresses,
      Set<AddressResource> added,
      boolean finite,
      Supplier<Optional<Lifetime>> lifetime) {
    List<String> errors = new ArrayList<>();
    locatedEntries.keySet().retainAll(new HashSet<>(addresses));
    Optional<String> lookupError = locateNewAddresses(netlink, addresses, finite);
    lookupError.ifPresent(errors::add);
    Set<AddressResource> renewed = new HashSet<>();
    Set<AddressResource> missing = new HashSet<>(lookupError.isEmpty() ? added : Set.of());
    missing.removeAll(locatedEntries.keySet());
    Map<AddressResource, String> refused = new LinkedHashMap<>();
    for (AddressResource address : addresses) {
      for (InterfaceAddress entry : locatedEntries.getOrDefault(address, List.of())) {
        Optional<Lifetime> next = lifetime.get();
        if (next.isEmpty()) {
          // The rest keep their lifetime; the next request renews them or reports the
          // delay.
          return new Result(BootClock.now(), renewed, missing, refused, errors);
        }
        switch (netlink.refreshAddressLifetime(entry.withLifetime(next.get()))) {
          case AddressChange.Made _, AddressChange.AlreadyThere _ -> renewed.add(address);
          case AddressChange.NotThere _ -> missing.add(address);
          case AddressChange.Refused(String reason) -> refused.put(address, reason);
        }
      }
    }
    missing.removeAll(renewed);
    locatedEntries.keySet().removeAll(missing);
    errors.addAll(refused.values());
    return new Result(BootClock.now(), renewed, missing, refused, errors);
  }

  /** Locates the addresses whose interface is not known yet; returns the error, if any. */
  private Optional<String> locateNewAddresses(
      Netlink netlink, List<AddressResource> addresses, boolean finite) {
    if (locatedEntries.keySet().containsAll(addresses)) {
      return Optional.empty();
    }
    if (netlink.listInterfaces()
            instanceof NetlinkAnswer.Success<List<InterfaceState>>(var interfaces)
        && netlink.listAddresses()
            instanceof NetlinkAnswer.Success<List<InterfaceAddress>>(var all)) {
      HostAddresses hostAddresses = new HostAddresses(interfaces, all);
      for (AddressResource address : addresses) {
        List<InterfaceAddress> found = hostAddresses.findAssignedEntries(address);
        if (!found.isEmpty() && !locatedEntries.containsKey(address)) {
          locatedEntries.put(address, finite ? detachPrefixRoutes(netlink, found) : found);
        }
      }
      locatedEntries.values().forEach(found -> enablePromoteSecondaries(netlink, found));
      return Optional.empty();
    }
    return Optional.of("cannot list the addresses through netlink");
  }

  private static List<InterfaceAddress> detachPrefixRoutes(
      Netlink netlink, List<InterfaceAddress> found) {
    return found.stream().map(netlink::detachPrefixRoute).toList();
  }

  /** Enables promote_secondaries, or an expiring address would remove others of its subnet. */
  private void enablePromoteSecondaries(Netlink netlink, List<InterfaceAddress> found) {
    for (InterfaceAddress entry : found) {
      if (entry.isIpv4() && promoted.add(entry.index())) {
        netlink.enablePromoteSecondaries(entry.index());
      }
    }
  }

  private void deleteAddresses(Netlink netlink, List<AddressResource> addresses) {
    locateNewAddresses(netlink, addresses, false);
    for (AddressResource address : addresses) {
      locatedEntries.getOrDefault(address, List.of()).forEach(netlink::deleteAddress);
    }
    locatedEntries.clear();
  }
}
