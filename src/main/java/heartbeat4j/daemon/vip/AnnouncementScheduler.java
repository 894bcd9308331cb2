package heartbeat4j.daemon.vip;

import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.address.AddressOrder;
import heartbeat4j.linux.address.AddressProbe;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.Announcer;
import heartbeat4j.linux.address.ConflictSearch;
import heartbeat4j.linux.address.HostAddresses;
import heartbeat4j.linux.address.NeighbourCheck;
import heartbeat4j.linux.address.NeighbourSurvey;
import heartbeat4j.linux.address.NetworkSnapshot;
import heartbeat4j.linux.netlink.AddressChange;
import heartbeat4j.linux.netlink.AddressText;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Announces virtual IPs by gratuitous ARP or neighbour advertisement, repeats that, and verifies
 * that neighbours follow; runs on its own thread.
 */
final class AnnouncementScheduler implements AutoCloseable {
  /** How long to wait for a conflicting host's reply. */
  private static final Duration CONFLICT_TIMEOUT = Duration.ofMillis(150);

  /** Announcements due within this time join the current round and share its netlink query. */
  private static final Duration BATCH_WINDOW = Duration.ofMillis(20);

  /** Addresses whose neighbours are checked in parallel; the others queue. */
  private static final int CHECK_THREADS_MAX = 4;

  private final Inputs inputs;
  private final WorkerPool checkPool;
  private final ScheduledExecutorService executor;
  private final Map<String, AnnouncementState> states = new LinkedHashMap<>();
  private final Map<String, Moment> dueTimes = new LinkedHashMap<>();
  private Moment nextRound = Moment.NEVER;
  private Optional<ScheduledFuture<?>> scheduledRound = Optional.empty();
  private final Map<String, AnnouncementState.View> views = new ConcurrentSkipListMap<>();

  /** Set by a round that was not permitted; cleared by the next heartbeat, which repeats it. */
  private final AtomicBoolean postponed = new AtomicBoolean();

  /**
   * The scheduler's inputs; they must be thread-safe.
   *
   * @param mayAnnounce false if peers may have declared this node dead and taken its addresses
   * @param refresh the interval between announcements after the initial rounds
   * @param knownHosts hosts to check if they are on the address's subnet
   * @param isVirtualIp identifies virtual IPs
   * @param onAnnounced receives each address after its first announcement
   */
  record Inputs(
      Supplier<Moment> clock,
      BooleanSupplier mayAnnounce,
      Supplier<Optional<Duration>> refresh,
      Supplier<Collection<InetAddress>> knownHosts,
      Predicate<InetAddress> isVirtualIp,
      Consumer<AddressResource> onAnnounced,
      Logs log) {}

  /** The log. */
  interface Logs {
    void write(Notice.Level level, String line);
  }

  AnnouncementScheduler(Inputs inputs, ThreadFactory threads) {
    this.inputs = inputs;
    this.checkPool =
        Threads.pool(Threads.factory("neighbour solicitation"), CHECK_THREADS_MAX)
            .withIdleTimeout(Duration.ofSeconds(1));
    this.executor = Threads.scheduler(threads);
  }

  /** Starts announcing these addresses, immediately and in one round. */
  void startAnnouncing(List<AddressResource> addresses) {
    execute(() -> {
      for (AddressResource address : addresses) {
        if (states.putIfAbsent(addressKey(address), new AnnouncementState(address)) == null) {
          scheduleNow(address);
        }
      }
    });
  }

  /** Stops announcing these addresses, then runs the callback. */
  void stopAnnouncing(List<AddressResource> addresses, Runnable callback) {
    execute(() -> {
      addresses.forEach(address -> removeAddressState(addressKey(address)));
      callback.run();
    });
  }

  /** Sends the announcements that were postponed for lack of a recent heartbeat. */
  void onHeartbeatSent() {
    if (postponed.getAndSet(false)) {
      execute(() -> scheduleRound(inputs.clock().get()));
    }
  }

  /** Stops announcing all other addresses. */
  void retainOnly(Collection<AddressResource> wanted) {
    Set<String> keys =
        wanted.stream().map(AnnouncementScheduler::addressKey).collect(Collectors.toSet());
    execute(() ->
        List.copyOf(states.keySet()).stream()
            .filter(key -> !keys.contains(key))
            .forEach(this::removeAddressState));
  }

  /** Restarts the initial rounds, after a network change that may have reset ARP caches. */
  void restartInitialRounds(Predicate<AddressResource> filter) {
    execute(() ->
        List.copyOf(states.values()).stream()
            .filter(address -> filter.test(address.resource()))
            .forEach(address -> {
              address.restartInitialRounds();
              scheduleNow(address.resource());
            }));
  }

  /** Reorders the virtual IPs behind a permanent address that the host has just received. */
  void moveBehindHostAddresses() {
    execute(() -> {
      try (Netlink netlink = Netlink.open()) {
        moveBehindHostAddresses(netlink, NetworkSnapshot.read(netlink), states.values());
      } catch (IOException e) {
        logReorderFailure(e.getMessage());
      }
    });
  }

  /** Returns the announcement status of an address; may be called on any thread. */
  Optional<AnnouncementState.View> statusOf(AddressResource address) {
    return Optional.ofNullable(views.get(addressKey(address)));
  }

  private static String addressKey(AddressResource address) {
    return address.resource().text();
  }

  private void removeAddressState(String key) {
    states.remove(key);
    views.remove(key);
    dueTimes.remove(key);
  }

  /** Runs work on the scheduler's thread; an exception is logged and does not stop the thread. */
  private void execute(Runnable work) {
    executor.execute(() -> runGuarded(work));
  }

  private void runGuarded(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      inputs.log().write(Notice.Level.ERROR, "internal error while announcing virtual IPs: " + e);
    }
  }

  // ---- on the scheduler's thread ----

  private void scheduleNow(AddressResource address) {
    Moment now = inputs.clock().get();
    dueTimes.put(addressKey(address), now);
    scheduleRound(now);
  }

  /** Schedules a round behind the queued work, which may add hundreds of addresses to it. */
  private void scheduleRound(Moment when) {
    if (when.compareTo(nextRound) >= 0) {
      return;
    }
    nextRound = when;
    scheduledRound.ifPresent(it -> it.cancel(false));
    Moment now = inputs.clock().get();
    long delay = now.hasReached(when) ? 0 : when.since(now).toNanos();
    scheduledRound =
        Optional.of(
            executor.schedule(() -> runGuarded(this::runRound), delay, TimeUnit.NANOSECONDS));
  }

  private void runRound() {
    nextRound = Moment.NEVER;
    Moment now = inputs.clock().get();
    List<AnnouncementState> ready =
        dueTimes.entrySet().stream()
            .filter(it -> now.plus(BATCH_WINDOW).hasReached(it.getValue()))
            .map(it -> states.get(it.getKey()))
            .toList();
    if (!inputs.mayAnnounce().getAsBoolean()) {
      ready.forEach(address -> publishStatus(addressKey(address.resource()), address));
      postponed.set(true);
      return;
    }
    if (!ready.isEmpty()) {
      announceAll(ready);
    }
    for (AnnouncementState address : ready) {
      String key = addressKey(address.resource());
      publishStatus(key, address);
      dueTimes.remove(key);
      address
          .nextDelay(inputs.refresh().get())
          .ifPresent(delay -> dueTimes.put(key, now.plus(delay)));
    }
    dueTimes.values().stream().min(Comparator.naturalOrder()).ifPresent(this::scheduleRound);
  }

  private void publishStatus(String key, AnnouncementState address) {
    views.put(key, address.currentStatus());
  }

  /**
   * Reorders the addresses and returns the new network state. It runs on the scheduler's thread, so
   * that no address is modified after {@link #stopAnnouncing} has run for it.
   */
  private NetworkSnapshot moveBehindHostAddresses(
      Netlink netlink, NetworkSnapshot before, Collection<AnnouncementState> addresses)
      throws IOException {
    NetworkSnapshot network = before;
    if (AddressOrder.needsReordering(network.addresses(), inputs.isVirtualIp())) {
      for (AnnouncementState address : addresses) {
        network = moveBehindHostAddresses(netlink, network, address);
      }
    }
    return network;
  }

  private NetworkSnapshot moveBehindHostAddresses(
      Netlink netlink, NetworkSnapshot network, AnnouncementState address) throws IOException {
    Optional<AddressChange> change =
        AddressOrder.moveBehindHostAddresses(
            netlink, network, address.resource(), inputs.isVirtualIp());
    if (change.isEmpty()) {
      return network;
    }
    if (change.get() instanceof AddressChange.Refused(String reason)) {
      logReorderFailure(reason);
    }
    return NetworkSnapshot.read(netlink);
  }

  private void logReorderFailure(String reason) {
    inputs
        .log()
        .write(
            Notice.Level.WARN,
            "outgoing connections may use a virtual IP as their source: " + reason);
  }

  /** Never throws, so that the next round is always scheduled. */
  private void announceAll(List<AnnouncementState> ready) {
    try (Netlink netlink = Netlink.open();
        Announcer announcer = new Announcer()) {
      NetworkSnapshot network =
          moveBehindHostAddresses(netlink, NetworkSnapshot.read(netlink), ready);
      HostAddresses hostAddresses = new HostAddresses(network.interfaces(), network.addresses());
      List<Runnable> followUps = new ArrayList<>();
      for (AnnouncementState address : ready) {
        announceAddress(
            announcer,
            address,
            network,
            hostAddresses.findAssignedEntries(address.resource()),
            followUps);
      }
      // Logging and neighbour checks wake other threads, which would delay the last address.
      followUps.forEach(Runnable::run);
    } catch (IOException | RuntimeException e) {
      ready.forEach(address -> address.recordSendFailure(describeException(e)));
    }
  }

  private void announceAddress(
      Announcer announcer,
      AnnouncementState address,
      NetworkSnapshot network,
      List<InterfaceAddress> entries,
      List<Runnable> followUps) {
    if (entries.isEmpty()) {
      address.recordFailure("the address is missing on this host; see \"ip addr\"");
    }
    try {
      for (InterfaceAddress entry : entries) {
        announceOnInterface(announcer, address, network, entry).ifPresent(followUps::add);
      }
    } catch (RuntimeException e) {
      address.recordFailure(describeException(e));
    }
  }

  private static String describeException(Exception e) {
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }

  /** Announces one address; returns the work that follows if it has succeeded. */
  private Optional<Runnable> announceOnInterface(
      Announcer announcer,
      AnnouncementState address,
      NetworkSnapshot network,
      InterfaceAddress entry) {
    Optional<InterfaceState> iface = network.interfaceOf(entry);
    if (iface.isEmpty()) {
      address.recordFailure("its interface was removed");
    } else if (!iface.get().up()) {
      address.recordFailure("%s is set down (ip link set %1$s up)".formatted(iface.get()));
    } else if (entry.isDuplicate()) {
      String reason = "the kernel detected a duplicate on " + iface.get();
      if (address.recordDuplicate(reason)) {
        String line = "address " + address.resource() + " is not in use here: " + reason;
        inputs.log().write(Notice.Level.WARN, line);
      }
    } else if (entry.isTentative()) {
      address.recordFailure("duplicate address detection is still running on " + iface.get());
    } else if (announcer.announce(iface.get(), entry.address())
        instanceof Outcome.Failed(String reason)) {
      if (Announcer.canAnnounceOn(iface.get())) {
        address.recordSendFailure(reason);
      } else {
        address.recordFailure(reason);
      }
    } else {
      return Optional.of(() -> recordAnnouncement(address, network, entry, iface.get()));
    }
    return Optional.empty();
  }

  /** Also starts a neighbour check, unless the previous one is still running. */
  private void recordAnnouncement(
      AnnouncementState address,
      NetworkSnapshot network,
      InterfaceAddress entry,
      InterfaceState iface) {
    boolean probeConflict = address.shouldProbeForConflict();
    if (address.recordAnnouncement(inputs.clock().get(), iface.name())) {
      logAnnouncement(entry.address(), iface);
      inputs.onAnnounced().accept(address.resource());
    }
    Optional<Moment> roundsStartedAt = address.tryBeginNeighbourCheck();
    if (roundsStartedAt.isPresent()) {
      Moment startedAt = roundsStartedAt.get();
      Runnable check =
          () -> checkNeighbours(address, startedAt, network, entry, iface, probeConflict);
      checkPool.execute(
          () -> runGuarded(() -> runNeighbourCheckGuarded(address, startedAt, check)));
    }
  }

  /** Logs the first announcement only, as Heartbeat's scripts do. */
  private void logAnnouncement(InetAddress address, InterfaceState iface) {
    String by = address instanceof Inet4Address ? "gratuitous ARP" : "neighbour advertisement";
    String line = "Sending %s: %s is on %s".formatted(by, AddressText.of(address), iface);
    inputs.log().write(Notice.Level.INFO, line);
  }

  // ---- on a neighbour check thread ----

  /** Completes the check even if it throws, so that the next one can start. */
  private void runNeighbourCheckGuarded(
      AnnouncementState address, Moment roundsStartedAt, Runnable check) {
    try {
      check.run();
    } catch (RuntimeException e) {
      Moment now = inputs.clock().get();
      execute(() -> address.recordNeighbourAnswers(roundsStartedAt, now, Map.of()));
      throw e;
    }
  }

  private void checkNeighbours(
      AnnouncementState address,
      Moment roundsStartedAt,
      NetworkSnapshot network,
      InterfaceAddress entry,
      InterfaceState iface,
      boolean probeConflict) {
    Map<InetAddress, NeighbourCheck.Answer> answers =
        NeighbourSurvey.run(network, iface, entry, inputs.knownHosts().get());
    Moment now = inputs.clock().get();
    Optional<AddressProbe.Answer> conflict =
        probeConflict
            ? Optional.of(
                ConflictSearch.probeHeldAddress(network, iface, entry.address(), CONFLICT_TIMEOUT))
            : Optional.empty();
    execute(() -> {
      address.recordNeighbourAnswers(roundsStartedAt, now, answers);
      conflict.ifPresent(answer -> recordConflict(address, answer, iface));
      if (states.get(addressKey(address.resource())) == address) {
        publishStatus(addressKey(address.resource()), address);
      }
    });
  }

  private void recordConflict(
      AnnouncementState address, AddressProbe.Answer answer, InterfaceState iface) {
    String mac =
        switch (answer) {
          case AddressProbe.Answer.Taken(var by) -> by.toString();
          case AddressProbe.Answer.Free _,
              AddressProbe.Answer.Contested _,
              AddressProbe.Answer.Failed _ ->
              "";
        };
    if (address.recordConflict(mac)) {
      inputs
          .log()
          .write(
              Notice.Level.WARN,
              "address conflict for %s: %s also answers for it on %s"
                  .formatted(address.resource(), mac, iface));
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
    checkPool.shutdownNow();
  }
}
