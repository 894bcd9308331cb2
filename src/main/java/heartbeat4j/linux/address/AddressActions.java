package heartbeat4j.linux.address;

import heartbeat4j.linux.BootClock;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.netlink.AddressChange;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Lifetime;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.Route;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.resources.address.AddressMachine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Implements the scripts IPaddr, IPaddr2 and IPv6addr with netlink requests instead of a process.
 * It handles the common cases and leaves all others to the script, which reports the errors.
 */
public final class AddressActions {
  /** A longer delay between reading the clock and the kernel's reply counts as a stall. */
  private static final Duration STALL_THRESHOLD = Duration.ofMillis(100);

  private static final int HOST_SCOPE = 254;
  private static final int LOOPBACK_NETWORK = 127;
  private static final int NO_BROADCAST_FROM = 31;
  private static final int BITS_V4 = 32;

  private static final Pattern DOTTED = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

  private static final ScriptResult DONE = new ScriptResult(0, false, "", "");
  private static final ScriptResult RUNNING = new ScriptResult(0, false, "running\n", "");
  private static final ScriptResult STOPPED = new ScriptResult(3, false, "stopped\n", "");

  private final Netlink netlink;
  private final List<InterfaceState> interfaces;
  private final HostAddresses addresses;
  private final List<Route> routes;

  /**
   * An operation on one virtual IP.
   *
   * @param lease evaluated just before the address is added; empty for a permanent address
   */
  public record Task(Verb verb, AddressResource address, Supplier<Optional<Lease>> lease) {}

  /**
   * How long an address may remain without another heartbeat.
   *
   * @param seconds the full lease duration
   * @param until when the lease expires if no further heartbeat is sent
   */
  public record Lease(int seconds, Moment until) {
    /** A shorter remainder could not be renewed in time; the scripts use the same limits. */
    private static final Duration REMAINDER_MIN = Duration.ofSeconds(1);

    private static final Duration ONE_SECOND_LEASE_REMAINDER_MIN = Duration.ofMillis(250);

    /** Returns the remaining lifetime; empty if it is too short to add the address. */
    Optional<Lifetime> remainingLifetime(Moment now) {
      Duration left = now.hasReached(until) ? Duration.ZERO : until.since(now);
      return left.compareTo(seconds > 1 ? REMAINDER_MIN : ONE_SECOND_LEASE_REMAINDER_MIN) < 0
          ? Optional.empty()
          : Optional.of(Lifetime.ofSeconds((int) Math.max(1, left.toSeconds())));
    }
  }

  /** The result of a task. */
  public sealed interface Answer {
    /** The task is complete, with the result that the script would have returned. */
    record Done(ScriptResult result) implements Answer {}

    /**
     * The script must run instead.
     *
     * @param refusal the kernel's error; empty if there was none
     */
    record ForScript(String refusal) implements Answer {}
  }

  private AddressActions(
      Netlink netlink,
      List<InterfaceState> interfaces,
      List<InterfaceAddress> addresses,
      List<Route> routes) {
    this.netlink = netlink;
    this.interfaces = interfaces;
    this.addresses = new HostAddresses(interfaces, addresses);
    this.routes = routes;
  }

  /** Executes the tasks against one network snapshot and returns their results in order. */
  public static List<Answer> execute(Netlink netlink, List<Task> tasks) throws IOException {
    List<AddressResource> starting =
        tasks.stream()
            .filter(task -> task.verb() == Verb.START)
            .map(Task::address)
            .filter(AddressActions::needsRoutes)
            .toList();
    NetworkSnapshot known = NetworkSnapshot.read(netlink).withRoutes(netlink, starting);
    AddressActions actions =
        new AddressActions(netlink, known.interfaces(), known.addresses(), known.routes());
    return tasks.stream().map(actions::execute).toList();
  }

  /** Routes are read only if needed, because a router may hold a full Internet table. */
  private static boolean needsRoutes(AddressResource address) {
    return !isIpv4(address) || address.prefix().isEmpty() || address.interfaceName().isEmpty();
  }

  private static boolean isIpv4(AddressResource address) {
    return address.address().getAddress().length * Byte.SIZE == BITS_V4;
  }

  private Answer execute(Task task) {
    List<InterfaceAddress> entries = addresses.findAssignedEntries(task.address());
    boolean hasUnusableEntry = entries.stream().anyMatch(entry -> !entry.isUsable());
    return switch (task.verb()) {
      case STATUS ->
          hasUnusableEntry
              ? scriptFallbackAnswer()
              : doneAnswer(entries.isEmpty() ? STOPPED : RUNNING);
      case STOP -> deleteEntries(entries);
      case START -> hasUnusableEntry ? scriptFallbackAnswer() : ensureStarted(task, entries);
    };
  }

  private static Answer doneAnswer(ScriptResult result) {
    return new Answer.Done(result);
  }

  private static Answer scriptFallbackAnswer() {
    return new Answer.ForScript("");
  }

  // --- start --------------------------------------------------------------------------------

  private Answer ensureStarted(Task task, List<InterfaceAddress> entries) {
    List<InterfaceAddress> onPorts = entries.stream().filter(this::isOnBridgeOrBondPort).toList();
    if (deleteEntries(onPorts) instanceof Answer.ForScript refused) {
      return refused;
    }
    return onPorts.size() == entries.size() ? selectInterfaceAndAdd(task) : doneAnswer(DONE);
  }

  private boolean isOnBridgeOrBondPort(InterfaceAddress entry) {
    return interfaces.stream()
        .anyMatch(it -> it.index() == entry.index() && it.isBridgeOrBondPort());
  }

  private Answer selectInterfaceAndAdd(Task task) {
    AddressResource address = task.address();
    Optional<AddressArgument> argument = AddressArgument.of(address.resource());
    if (argument.isEmpty()
        || !(address.selectInterface(interfaces, routes)
            instanceof InterfaceSelector.Found(int index, int prefix))) {
      return scriptFallbackAnswer();
    }
    InterfaceState iface =
        interfaces.stream().filter(i -> i.index() == index).findFirst().orElseThrow();
    InterfaceAddress bare = InterfaceAddress.of(index, address.address(), prefix, Lifetime.FOREVER);
    Optional<InterfaceAddress> wanted =
        isIpv4(address)
            ? withIpv4Options(bare, argument.get(), iface)
            : Optional.of(withIpv6Options(bare));
    return wanted
        .map(it -> addWithLease(task, it, iface))
        .orElseGet(AddressActions::scriptFallbackAnswer);
  }

  /** Applies label and broadcast address; empty for syntax that only the script may accept. */
  private static Optional<InterfaceAddress> withIpv4Options(
      InterfaceAddress bare, AddressArgument argument, InterfaceState iface) {
    String label = argument.label().isEmpty() ? "" : iface.name() + ":" + argument.label();
    if (label.length() > InterfaceAddress.LABEL_BYTES_MAX) {
      return Optional.empty();
    }
    InterfaceAddress labelled = withDefaultScope(bare).withLabel(label);
    String broadcast = argument.broadcast();
    return switch (broadcast) {
      case "", "+", "-" ->
          Optional.of(
              bare.prefix() >= NO_BROADCAST_FROM
                  ? labelled
                  : labelled.withBroadcast(bare.subnetBoundary(!broadcast.equals("-"))));
      default -> parseIpv4(broadcast).map(labelled::withBroadcast);
    };
  }

  /** Applies the default scope of "ip addr add". */
  private static InterfaceAddress withDefaultScope(InterfaceAddress bare) {
    boolean loopback = (bare.address().getAddress()[0] & 0xff) == LOOPBACK_NETWORK;
    return loopback ? bare.withScope(HOST_SCOPE) : bare;
  }

  private static Optional<InetAddress> parseIpv4(String text) {
    if (!DOTTED.matcher(text).matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.getByName(text));
    } catch (UnknownHostException _) {
      return Optional.empty();
    }
  }

  /**
   * Skips duplicate address detection, because the previous owner is gone, and deprecates the
   * address so that it is never chosen as the source of outgoing connections.
   */
  private static InterfaceAddress withIpv6Options(InterfaceAddress bare) {
    return bare.withoutDuplicateDetection().withLifetime(Lifetime.FOREVER).asDeprecated();
  }

  private Answer addWithLease(Task task, InterfaceAddress wanted, InterfaceState iface) {
    Optional<Lease> lease = task.lease().get();
    Moment before = BootClock.now();
    Optional<Lifetime> lifetime =
        lease.isEmpty() ? Optional.of(Lifetime.FOREVER) : lease.get().remainingLifetime(before);
    if (lifetime.isEmpty()) {
      return leaseExpiredResult(wanted);
    }
    InterfaceAddress next =
        lease.filter(it -> !wanted.isIpv4() && hasSubnetRouteOutlivingLease(wanted, it)).isPresent()
            ? wanted.withoutPrefixRoute()
            : wanted;
    InterfaceAddress leased =
        wanted.isIpv4()
            ? next.withLifetime(lifetime.get())
            : next.withLifetime(lifetime.get()).asDeprecated();
    AddressChange change = netlink.addAddress(leased);
    if (!(change instanceof AddressChange.Made)) {
      return fallBackToScript(change);
    }
    if (lease.isPresent() && BootClock.now().hasReached(before.plus(STALL_THRESHOLD))) {
      // The address would outlive its lease, and another node may have taken it over.
      netlink.deleteAddress(leased);
      return leaseExpiredResult(wanted);
    }
    addresses.add(leased);
    // An address on an interface that is down is unreachable.
    if (!iface.up()
        && netlink.bringInterfaceUp(iface.index()) instanceof Outcome.Failed(String reason)) {
      return new Answer.Done(new ScriptResult(0, false, "", reason));
    }
    return doneAnswer(DONE);
  }

  /** Falls back to the script; another process may have added the address since the snapshot. */
  private static Answer fallBackToScript(AddressChange change) {
    return new Answer.ForScript(
        change instanceof AddressChange.Refused(String reason) ? reason : "");
  }

  private static Answer leaseExpiredResult(InterfaceAddress address) {
    String reason = "not adding %s: no recent heartbeat has renewed its lease".formatted(address);
    return new Answer.Done(new ScriptResult(AddressMachine.TOO_LATE, false, "", reason));
  }

  /** Returns whether the subnet has a route that does not expire with a lease. */
  private boolean hasSubnetRouteOutlivingLease(InterfaceAddress wanted, Lease lease) {
    Predicate<Route> same =
        route ->
            route.index() == wanted.index()
                && route.prefix() == wanted.prefix()
                && route.direct()
                && route.covers(wanted.address());
    return routes.stream()
        .filter(same)
        .anyMatch(route ->
            route.secondsLeft().isEmpty() || route.secondsLeft().getAsInt() > lease.seconds());
  }

  // --- stop ---------------------------------------------------------------------------------

  private Answer deleteEntries(List<InterfaceAddress> entries) {
    for (InterfaceAddress entry : entries) {
      // Without promote_secondaries the kernel also removes the subnet's secondary addresses.
      if (entry.isIpv4()
          && netlink.enablePromoteSecondaries(entry.index())
              instanceof Outcome.Failed(String reason)) {
        return new Answer.ForScript(reason);
      }
      if (netlink.deleteAddress(entry) instanceof AddressChange.Refused(String reason)) {
        return new Answer.ForScript(reason);
      }
      addresses.remove(entry);
    }
    return doneAnswer(DONE);
  }
}
