package heartbeat4j.linux.netlink;

import static heartbeat4j.linux.NativeCallException.EADDRNOTAVAIL;
import static heartbeat4j.linux.NativeCallException.EEXIST;
import static heartbeat4j.linux.NativeCallException.ENODEV;
import static heartbeat4j.linux.NativeCallException.EPERM;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.NativeCalls;
import heartbeat4j.linux.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A synchronous rtnetlink client: lists addresses, interfaces and routes, and changes addresses.
 * Each call blocks until the kernel replies, which is immediate unless another program is changing
 * the network too. Not thread-safe; changes need CAP_NET_ADMIN.
 */
public final class Netlink implements AutoCloseable {
  /** More than any host has; a longer list is rejected. */
  private static final int ENTRIES_MAX = 100_000;

  /** The number of attempts to read a list that changes during the dump. */
  private static final int READS_MAX = 5;

  /** A request is abandoned after WAITS_MAX of these, longer than the kernel ever delays one. */
  private static final Duration WAIT = Duration.ofSeconds(1);

  private static final int WAITS_MAX = 10;
  private static final int BUFFER_BYTES = 1 << 18;

  /**
   * Keeps refreshes and deletions from seeing the intermediate states of {@link #moveAddressToEnd}.
   */
  private static final Object ADDRESS_LOCK = new Object();

  private static final int ERROR_FIXED_BYTES = 4 + NetlinkMessage.HEADER_BYTES;
  private static final int ERROR_TEXT = 1;

  private final NetlinkSocket socket;
  private int sequence;

  private Netlink(NetlinkSocket socket) {
    this.socket = socket;
  }

  /** Opens a client in the calling thread's network namespace. */
  public static Netlink open() throws IOException {
    return new Netlink(NetlinkSocket.open(NetlinkSocket.NO_GROUPS, BUFFER_BYTES, WAIT));
  }

  public NetlinkAnswer<List<InterfaceAddress>> listAddresses() {
    return requestDump(AddressMessage.dumpRequest(), () -> AddressMessage::decode);
  }

  public NetlinkAnswer<List<InterfaceState>> listInterfaces() {
    return requestDump(InterfaceMessage.dumpRequest(), () -> InterfaceMessage::decode);
  }

  /**
   * Returns the main table's routes to these addresses and one route for each gateway, however
   * large the table is. While IPv6 routes change, the kernel may omit others without saying so.
   */
  public NetlinkAnswer<List<Route>> listRoutesTo(Collection<InetAddress> destinations) {
    return requestDump(
        RouteMessage.dumpRequest(), () -> new RouteFilter(destinations)::decodeIfRelevant);
  }

  /**
   * Returns the route that the kernel uses for an address.
   *
   * @param index restricts the routes to those of one interface
   * @return empty unless that is a unicast route in the main table
   */
  public Optional<Route> findRoute(InetAddress destination, OptionalInt index) {
    return requestOne(RouteMessage.lookupRequest(destination, index), RouteMessage::decode);
  }

  /** Returns the index of the interface on which a packet from a local address would leave. */
  public Optional<Integer> findOutgoingInterface(InetAddress destination, InetAddress source) {
    return requestOne(
        RouteMessage.lookupRequest(destination, source), RouteMessage::decodeInterface);
  }

  /** Returns whether an IPv4 routing rule selects packets by their source address. */
  public NetlinkAnswer<Boolean> hasSourceRoutingRule() {
    return requestDump(RouteMessage.ruleDumpRequest(), () -> RouteMessage::decodeSourcePrefix)
        .map(rules -> !rules.isEmpty());
  }

  NetlinkAnswer<List<StaticRoute>> listStaticRoutes() {
    return requestDump(RouteMessage.dumpRequest(), () -> StaticRoute::decode);
  }

  /** Adds an address; an existing one keeps its lifetime. */
  public AddressChange addAddress(InterfaceAddress address) {
    return switch (sendChangeRequest(AddressMessage.addRequest(address))) {
      case NetlinkAnswer.Success<?> _ -> new AddressChange.Made();
      case NetlinkAnswer.Refused<?>(int errno, String reason) ->
          errno == EEXIST
              ? new AddressChange.AlreadyThere()
              : new AddressChange.Refused(
                  "cannot add %s: %s%s".formatted(address, reason, remedyForErrno(errno)));
    };
  }

  /**
   * Restarts the lifetime of an address. The kernel ensures that an expired address is not added
   * again, even if this process stalled just before the call.
   *
   * <p>The prefix length must match that of the existing address.
   */
  public AddressChange refreshAddressLifetime(InterfaceAddress address) {
    synchronized (ADDRESS_LOCK) {
      return switch (sendChangeRequest(AddressMessage.refreshLifetimeRequest(address))) {
        case NetlinkAnswer.Success<?> _ -> new AddressChange.Made();
        // The errno for a missing address varies.
        case NetlinkAnswer.Refused<?>(int errno, String reason) ->
            isAddressAbsent(address)
                ? new AddressChange.NotThere()
                : new AddressChange.Refused(
                    "cannot refresh %s: %s%s".formatted(address, reason, remedyForErrno(errno)));
      };
    }
  }

  /**
   * Detaches an address from its prefix route; call this before giving an existing address a finite
   * lifetime. A permanent IPv6 address shares that route with the host's other addresses. The
   * kernel would let the route expire with the address, making the subnet unreachable.
   *
   * @return the address to use for subsequent refreshes
   */
  public InterfaceAddress detachPrefixRoute(InterfaceAddress address) {
    if (!address.isPermanent() || !address.hasPrefixRoute()) {
      return address;
    }
    boolean routeShared =
        listAddresses() instanceof NetlinkAnswer.Success<List<InterfaceAddress>>(var all)
            && all.stream().anyMatch(address::sharesSubnetWith);
    InterfaceAddress detached = address.withoutPrefixRoute().withLifetime(Lifetime.FOREVER);
    // If no other address needs the route, the kernel removes it now, and the next refresh
    // creates one that expires with this address.
    return refreshAddressLifetime(detached) instanceof AddressChange.Made && routeShared
        ? detached
        : address;
  }

  private boolean isAddressAbsent(InterfaceAddress address) {
    return switch (listAddresses()) {
      case NetlinkAnswer.Success<List<InterfaceAddress>>(List<InterfaceAddress> existing) ->
          existing.stream().noneMatch(address::isSameEntry);
      case NetlinkAnswer.Refused<List<InterfaceAddress>> _ -> false;
    };
  }

  public AddressChange deleteAddress(InterfaceAddress address) {
    synchronized (ADDRESS_LOCK) {
      return switch (sendChangeRequest(AddressMessage.deleteRequest(address))) {
        case NetlinkAnswer.Success<?> _ -> new AddressChange.Made();
        case NetlinkAnswer.Refused<?>(int errno, String reason) ->
            errno == EADDRNOTAVAIL || errno == ENODEV
                ? new AddressChange.NotThere()
                : new AddressChange.Refused(
                    "cannot remove %s: %s%s".formatted(address, reason, remedyForErrno(errno)));
      };
    }
  }

  /**
   * Moves an IPv4 address to the end of its interface's list. A placeholder keeps it reachable
   * while it is removed and added again. An address that has already expired is not restored.
   */
  public AddressChange moveAddressToEnd(InterfaceAddress address) {
    synchronized (ADDRESS_LOCK) {
      if (enablePromoteSecondaries(address.index()) instanceof Outcome.Failed(String reason)) {
        return new AddressChange.Refused(reason);
      }
      AddressChange placeholderAdded = addAddress(address.placeholderWithOtherPrefix());
      AddressChange removed =
          placeholderAdded instanceof AddressChange.Made
              ? deleteAddress(address)
              : placeholderAdded;
      AddressChange added = removed instanceof AddressChange.Made ? addAddress(address) : removed;
      if (placeholderAdded instanceof AddressChange.Made
          && !(removed instanceof AddressChange.Made && added instanceof AddressChange.Refused)) {
        deleteAddress(address.placeholderWithOtherPrefix());
      }
      return added;
    }
  }

  /**
   * Sets promote_secondaries, so that the removal or expiry of a primary address does not remove
   * the secondary addresses of its subnet.
   */
  public Outcome enablePromoteSecondaries(int index) {
    return toOutcome(
        "set promote_secondaries",
        sendChangeRequest(InterfaceMessage.promoteSecondariesRequest(index)));
  }

  /** Sets an interface up; while it is down, its IPv4 addresses exist but are unreachable. */
  public Outcome bringInterfaceUp(int index) {
    return toOutcome(
        "bring the interface up", sendChangeRequest(InterfaceMessage.bringUpRequest(index)));
  }

  private static Outcome toOutcome(String operation, NetlinkAnswer<?> answer) {
    return switch (answer) {
      case NetlinkAnswer.Success<?> _ -> new Outcome.Done();
      case NetlinkAnswer.Refused<?>(int errno, String reason) ->
          new Outcome.Failed("cannot %s: %s%s".formatted(operation, reason, remedyForErrno(errno)));
    };
  }

  private static String remedyForErrno(int errno) {
    return switch (errno) {
      case EPERM -> "; start heartbeat as root, or with the capability CAP_NET_ADMIN";
      case ENODEV -> "; the interface no longer exists, see \"ip link\"";
      default -> "";
    };
  }

  // --- requests and replies -------------------------------------------------------------------

  NetlinkAnswer<?> sendChangeRequest(NetlinkMessage request) {
    return sendAndReadReplies(
            request.withFlagsAndSequence(NetlinkMessage.ACKNOWLEDGE, 0), _ -> Optional.empty())
        .answer();
  }

  /** The kernel reports a missing object as an error. */
  private <T> Optional<T> requestOne(
      NetlinkMessage request, Function<NetlinkMessage, Optional<T>> decoder) {
    return sendAndReadReplies(request, decoder).answer()
            instanceof NetlinkAnswer.Success<List<T>>(List<T> found)
        ? found.stream().findFirst()
        : Optional.empty();
  }

  /**
   * Requests a dump, and repeats it if it was interrupted.
   *
   * @param decoder supplies a new decoder for each attempt
   */
  private <T> NetlinkAnswer<List<T>> requestDump(
      NetlinkMessage request, Supplier<Function<NetlinkMessage, Optional<T>>> decoder) {
    for (int i = 0; i < READS_MAX; i++) {
      Read<T> read = sendAndReadReplies(request, decoder.get());
      if (!read.interrupted()) {
        return read.answer();
      }
    }
    return new NetlinkAnswer.Refused<>(NetlinkAnswer.EINTR, "every netlink dump was interrupted");
  }

  /**
   * The result of one request.
   *
   * @param interrupted whether the dump may be incomplete
   */
  private record Read<T>(NetlinkAnswer<List<T>> answer, boolean interrupted) {
    static <T> Read<T> refused(int errno, String reason) {
      return new Read<>(new NetlinkAnswer.Refused<>(errno, reason), false);
    }
  }

  private <T> Read<T> sendAndReadReplies(
      NetlinkMessage request, Function<NetlinkMessage, Optional<T>> decoder) {
    sequence++;
    List<T> entries = new ArrayList<>();
    boolean interrupted = false;
    try {
      socket.send(request.withFlagsAndSequence(NetlinkMessage.REQUEST, sequence));
      for (int waits = 0; waits < WAITS_MAX; ) {
        List<NetlinkMessage> messages = socket.receive();
        waits += messages.isEmpty() ? 1 : 0;
        for (NetlinkMessage message : messages) {
          // A late reply to an abandoned request.
          if (message.sequence() != sequence) {
            continue;
          }
          interrupted |= (message.flags() & NetlinkMessage.DUMP_INTERRUPTED) != 0;
          if (message.type() == NetlinkMessage.ERROR || message.type() == NetlinkMessage.DONE) {
            return new Read<>(toAnswer(message, entries), interrupted);
          }
          decoder.apply(message).ifPresent(entries::add);
          if (entries.size() > ENTRIES_MAX) {
            return Read.refused(0, "more than " + ENTRIES_MAX + " entries");
          }
        }
      }
      return Read.refused(0, "netlink request timed out after " + WAITS_MAX + " s");
    } catch (NativeCallException e) {
      return Read.refused(e.errno(), e.getMessage());
    }
  }

  /** Both NLMSG_DONE and an acknowledgement begin with a negated errno. */
  private static <T> NetlinkAnswer<List<T>> toAnswer(NetlinkMessage last, List<T> entries) {
    int errno = -last.fixedHeader(Integer.BYTES).getInt();
    if (errno == 0) {
      return new NetlinkAnswer.Success<>(List.copyOf(entries));
    }
    String extendedAck = last.type() == NetlinkMessage.ERROR ? extendedAckText(last) : "";
    String text =
        NativeCalls.errorText(errno) + (extendedAck.isEmpty() ? "" : " (" + extendedAck + ")");
    return new NetlinkAnswer.Refused<>(errno, text);
  }

  /** Returns the extended ACK text of newer kernels, which follows the request or its header. */
  static String extendedAckText(NetlinkMessage error) {
    if ((error.flags() & NetlinkMessage.HAS_TEXTS) == 0) {
      return "";
    }
    boolean capped = (error.flags() & NetlinkMessage.CAPPED) != 0;
    int request = error.fixedHeader(ERROR_FIXED_BYTES).getInt(Integer.BYTES);
    int from = capped ? ERROR_FIXED_BYTES : Integer.BYTES + NetlinkMessage.alignedLength(request);
    byte[] text = error.attributes(from).getOrDefault(ERROR_TEXT, new byte[0]);
    return NetlinkMessage.decodeCString(text);
  }

  @Override
  public void close() {
    socket.close();
  }
}
