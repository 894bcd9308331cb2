package heartbeat4j.host.netlink;

import static heartbeat4j.host.NativeCallException.EADDRNOTAVAIL;
import static heartbeat4j.host.NativeCallException.EEXIST;
import static heartbeat4j.host.NativeCallException.ENODEV;
import static heartbeat4j.host.NativeCallException.EPERM;

import heartbeat4j.host.NativeCallException;
import heartbeat4j.host.NativeCalls;
import heartbeat4j.host.Outcome;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A synchronous rtnetlink client: lists addresses, interfaces and routes, and changes addresses.
 * Each call waits for the kernel, which answers at once unless another program is changing the
 * network too. Belongs to one thread; changes need CAP_NET_ADMIN.
 */
public final class Netlink implements AutoCloseable {
    /** More than a machine has; then the list is refused. */
    private static final int ENTRIES_MAX = 100_000;

    /** So often a list is read anew that changed while it was read. */
    private static final int READS_MAX = 5;

    /** Together longer than the kernel ever holds a request back; then it is given up. */
    private static final Duration WAIT = Duration.ofSeconds(1);

    private static final int WAITS_MAX = 10;
    private static final int BUFFER_BYTES = 1 << 18;

    /** Held while {@link #putLast} has an address in two places, or in none that others know. */
    private static final Object PLACES = new Object();

    private static final int ERROR_FIXED_BYTES = 4 + NetlinkMessage.HEADER_BYTES;
    private static final int ERROR_TEXT = 1;

    private final NetlinkSocket socket;
    private int sequence;

    private Netlink(NetlinkSocket socket) {
        this.socket = socket;
    }

    /** Opens it for the network namespace of the calling thread. */
    public static Netlink open() throws IOException {
        return new Netlink(NetlinkSocket.open(NetlinkSocket.NO_GROUPS, BUFFER_BYTES, WAIT));
    }

    public NetlinkAnswer<List<InterfaceAddress>> addresses() {
        return list(AddressMessage.list(), () -> AddressMessage::decode);
    }

    public NetlinkAnswer<List<InterfaceState>> interfaces() {
        return list(InterfaceMessage.list(), () -> InterfaceMessage::decode);
    }

    /**
     * Of the main table those that lead to these addresses, whatever their number is altogether,
     * and one for each router.
     */
    public NetlinkAnswer<List<Route>> routes(Collection<InetAddress> about) {
        return list(RouteMessage.list(), () -> new RouteFilter(about)::picked);
    }

    NetlinkAnswer<List<StaticRoute>> staticRoutes() {
        return list(RouteMessage.list(), () -> StaticRoute::decode);
    }

    /** Adds an address; one that is there already keeps the lifetime it has. */
    public AddressChange add(InterfaceAddress address) {
        return switch (change(AddressMessage.add(address))) {
            case NetlinkAnswer.Told<?> _ -> new AddressChange.Made();
            case NetlinkAnswer.Refused<?>(int errno, String reason) ->
                    errno == EEXIST
                            ? new AddressChange.AlreadyThere()
                            : new AddressChange.Refused(
                                    "cannot add %s: %s%s".formatted(address, reason, fix(errno)));
        };
    }

    /**
     * Lets the lifetime of an address begin anew. An address that has gone stays away, even when
     * this process was stopped right before the call: the kernel decides it.
     *
     * <p>The prefix must be the one that the address has.
     */
    public AddressChange refresh(InterfaceAddress address) {
        synchronized (PLACES) {
            return switch (change(AddressMessage.refresh(address))) {
                case NetlinkAnswer.Told<?> _ -> new AddressChange.Made();
                // The kernel's word for an address that has gone is not always the same one.
                case NetlinkAnswer.Refused<?>(int errno, String reason) ->
                        absent(address)
                                ? new AddressChange.NotThere()
                                : new AddressChange.Refused(
                                        "cannot refresh %s: %s%s"
                                                .formatted(address, reason, fix(errno)));
            };
        }
    }

    /**
     * To be asked before an address that is there gets an end. An IPv6 address without one shares
     * the route to its network with the other addresses of this host, and the kernel would give
     * that route the same end: nobody there could be reached any more.
     *
     * @return the address as it is to be refreshed from now on
     */
    public InterfaceAddress apartFromNetwork(InterfaceAddress address) {
        if (!address.permanent() || !address.hasNetworkRoute()) {
            return address;
        }
        boolean shares =
                addresses() instanceof NetlinkAnswer.Told<List<InterfaceAddress>>(var all)
                        && all.stream().anyMatch(address::sharesNetwork);
        InterfaceAddress apart = address.withoutNetworkRoute().withLifetime(Lifetime.FOREVER);
        // Where no other address needs the route the kernel removes it now; the next refresh makes
        // one that ends with this address.
        return refresh(apart) instanceof AddressChange.Made && shares ? apart : address;
    }

    private boolean absent(InterfaceAddress address) {
        return switch (addresses()) {
            case NetlinkAnswer.Told<List<InterfaceAddress>>(List<InterfaceAddress> there) ->
                    there.stream().noneMatch(address::samePlace);
            case NetlinkAnswer.Refused<List<InterfaceAddress>> _ -> false;
        };
    }

    public AddressChange delete(InterfaceAddress address) {
        synchronized (PLACES) {
            return switch (change(AddressMessage.delete(address))) {
                case NetlinkAnswer.Told<?> _ -> new AddressChange.Made();
                case NetlinkAnswer.Refused<?>(int errno, String reason) ->
                        errno == EADDRNOTAVAIL || errno == ENODEV
                                ? new AddressChange.NotThere()
                                : new AddressChange.Refused(
                                        "cannot remove %s: %s%s"
                                                .formatted(address, reason, fix(errno)));
            };
        }
    }

    /**
     * Puts an IPv4 address behind all others of its interface. The host has it all the time: while
     * it is taken away and added again, a stand-in has its place. An address that has gone before
     * stays away.
     */
    public AddressChange putLast(InterfaceAddress address) {
        synchronized (PLACES) {
            if (keepOtherAddresses(address.index()) instanceof Outcome.Failed(String reason)) {
                return new AddressChange.Refused(reason);
            }
            AddressChange standing = add(address.standIn());
            AddressChange removed =
                    standing instanceof AddressChange.Made ? delete(address) : standing;
            AddressChange added = removed instanceof AddressChange.Made ? add(address) : removed;
            if (standing instanceof AddressChange.Made
                    && !(removed instanceof AddressChange.Made
                            && added instanceof AddressChange.Refused)) {
                delete(address.standIn());
            }
            return added;
        }
    }

    /**
     * Has other addresses of the interface stay when one of their network goes, by us or because
     * its lifetime ends. Otherwise the kernel removes those that came after it along with it.
     */
    public Outcome keepOtherAddresses(int index) {
        return outcome(
                "set promote_secondaries", change(InterfaceMessage.keepOtherAddresses(index)));
    }

    /** An interface that is down holds its IPv4 addresses and reaches nobody. */
    public Outcome bringUp(int index) {
        return outcome("set an interface up", change(InterfaceMessage.bringUp(index)));
    }

    private static Outcome outcome(String what, NetlinkAnswer<?> answer) {
        return switch (answer) {
            case NetlinkAnswer.Told<?> _ -> new Outcome.Done();
            case NetlinkAnswer.Refused<?>(int errno, String reason) ->
                    new Outcome.Failed("cannot %s: %s%s".formatted(what, reason, fix(errno)));
        };
    }

    private static String fix(int errno) {
        return switch (errno) {
            case EPERM -> "; start heartbeat as root, or with the capability CAP_NET_ADMIN";
            case ENODEV -> "; no such interface here any more, see \"ip link\"";
            default -> "";
        };
    }

    // --- questions and answers ------------------------------------------------------------------

    NetlinkAnswer<?> change(NetlinkMessage request) {
        return ask(request.with(NetlinkMessage.ACKNOWLEDGE, 0), _ -> Optional.empty()).answer();
    }

    /**
     * @param decoder a new one for each time that the list is read
     */
    private <T> NetlinkAnswer<List<T>> list(
            NetlinkMessage request, Supplier<Function<NetlinkMessage, Optional<T>>> decoder) {
        for (int i = 0; i < READS_MAX; i++) {
            Read<T> read = ask(request, decoder.get());
            if (!read.interrupted()) {
                return read.answer();
            }
        }
        return new NetlinkAnswer.Refused<>(0, "the list changed each time while it was read");
    }

    /**
     * @param interrupted something may be missing
     */
    private record Read<T>(NetlinkAnswer<List<T>> answer, boolean interrupted) {
        static <T> Read<T> refused(int errno, String reason) {
            return new Read<>(new NetlinkAnswer.Refused<>(errno, reason), false);
        }
    }

    private <T> Read<T> ask(NetlinkMessage request, Function<NetlinkMessage, Optional<T>> decoder) {
        sequence++;
        List<T> entries = new ArrayList<>();
        boolean interrupted = false;
        try {
            socket.send(request.with(NetlinkMessage.REQUEST, sequence));
            for (int waits = 0; waits < WAITS_MAX; ) {
                List<NetlinkMessage> messages = socket.receive();
                waits += messages.isEmpty() ? 1 : 0;
                for (NetlinkMessage message : messages) {
                    // An answer to an earlier request that was given up.
                    if (message.sequence() != sequence) {
                        continue;
                    }
                    interrupted |= (message.flags() & NetlinkMessage.DUMP_INTERRUPTED) != 0;
                    if (message.type() == NetlinkMessage.ERROR
                            || message.type() == NetlinkMessage.DONE) {
                        return new Read<>(verdict(message, entries), interrupted);
                    }
                    decoder.apply(message).ifPresent(entries::add);
                    if (entries.size() > ENTRIES_MAX) {
                        return Read.refused(0, "more than " + ENTRIES_MAX + " entries");
                    }
                }
            }
            return Read.refused(0, "the kernel did not answer in " + WAITS_MAX + " s");
        } catch (NativeCallException e) {
            return Read.refused(e.errno(), e.getMessage());
        }
    }

    /** Both the end of a list and the answer to a change begin with a negative error number. */
    private static <T> NetlinkAnswer<List<T>> verdict(NetlinkMessage last, List<T> entries) {
        int errno = -last.fixed(Integer.BYTES).getInt();
        if (errno == 0) {
            return new NetlinkAnswer.Told<>(List.copyOf(entries));
        }
        String words = last.type() == NetlinkMessage.ERROR ? words(last) : "";
        String text = NativeCalls.errorText(errno) + (words.isEmpty() ? "" : " (" + words + ")");
        return new NetlinkAnswer.Refused<>(errno, text);
    }

    /** What a newer kernel says besides; it stands behind the request, or the head of it. */
    static String words(NetlinkMessage error) {
        if ((error.flags() & NetlinkMessage.HAS_TEXTS) == 0) {
            return "";
        }
        boolean capped = (error.flags() & NetlinkMessage.CAPPED) != 0;
        int request = error.fixed(ERROR_FIXED_BYTES).getInt(Integer.BYTES);
        int from = capped ? ERROR_FIXED_BYTES : Integer.BYTES + NetlinkMessage.aligned(request);
        byte[] text = error.attributes(from).getOrDefault(ERROR_TEXT, new byte[0]);
        return NetlinkMessage.text(text);
    }

    @Override
    public void close() {
        socket.close();
    }
}
