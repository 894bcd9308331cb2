package heartbeat4j.host.address;

import heartbeat4j.core.Moment;
import heartbeat4j.core.address.AddressMachine;
import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.host.BootClock;
import heartbeat4j.host.Outcome;
import heartbeat4j.host.netlink.AddressChange;
import heartbeat4j.host.netlink.AddressMessage;
import heartbeat4j.host.netlink.InterfaceAddress;
import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.host.netlink.Lifetime;
import heartbeat4j.host.netlink.Netlink;
import heartbeat4j.host.netlink.Route;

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
 * It knows the usual cases, and leaves every other one to the script: that one has the words for
 * what is wrong.
 */
public final class AddressActions {
    /** Between the look at the clock and the kernel's answer; more means that we stood still. */
    private static final Duration STANDSTILL = Duration.ofMillis(100);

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
     * What is wanted of one address.
     *
     * @param lease asked for when it is added: how long it may stay without a heartbeat; empty for
     *     one that stays
     */
    public record Task(Verb verb, AddressResource address, Supplier<Optional<Lease>> lease) {}

    /**
     * What the daemon can promise.
     *
     * @param seconds a whole lease
     * @param until its end when no heartbeat follows the last one
     */
    public record Lease(int seconds, Moment until) {
        /** Less is not enough to be refreshed in time; the scripts have the same limits. */
        private static final Duration LEAST = Duration.ofSeconds(1);

        private static final Duration LEAST_OF_ONE = Duration.ofMillis(250);

        /** Empty when it is too late to add anything. */
        Optional<Lifetime> left(Moment now) {
            Duration left = now.reached(until) ? Duration.ZERO : until.since(now);
            return left.compareTo(seconds > 1 ? LEAST : LEAST_OF_ONE) < 0
                    ? Optional.empty()
                    : Optional.of(Lifetime.ofSeconds((int) Math.max(1, left.toSeconds())));
        }
    }

    /** What came of it. */
    public sealed interface Answer {
        /** As the script would have ended. */
        record Done(ScriptResult result) implements Answer {}

        /**
         * The script is to be run.
         *
         * @param refusal what the kernel said; empty where it was not asked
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

    /** Looks at the network once for all of them, and answers in their order. */
    public static List<Answer> carryOut(Netlink netlink, List<Task> tasks) throws IOException {
        List<InetAddress> starting =
                tasks.stream()
                        .filter(task -> task.verb() == Verb.START)
                        .filter(task -> needsRoutes(task.address()))
                        .map(task -> task.address().address())
                        .toList();
        NetworkSnapshot network = NetworkSnapshot.read(netlink);
        NetworkSnapshot known =
                starting.isEmpty() ? network : network.withRoutes(netlink, starting);
        AddressActions actions =
                new AddressActions(netlink, known.interfaces(), known.addresses(), known.routes());
        return tasks.stream().map(actions::carryOut).toList();
    }

    /** A router of the internet has a great many. */
    private static boolean needsRoutes(AddressResource address) {
        return !v4(address) || address.prefix().isEmpty() || address.interfaceName().isEmpty();
    }

    private static boolean v4(AddressResource address) {
        return address.address().getAddress().length * Byte.SIZE == BITS_V4;
    }

    private Answer carryOut(Task task) {
        List<InterfaceAddress> places = addresses.places(task.address());
        boolean odd = places.stream().anyMatch(place -> !place.usable());
        return switch (task.verb()) {
            case STATUS -> odd ? forScript() : done(places.isEmpty() ? STOPPED : RUNNING);
            case STOP -> stop(places);
            case START -> odd ? forScript() : places.isEmpty() ? start(task) : done(DONE);
        };
    }

    private static Answer done(ScriptResult result) {
        return new Answer.Done(result);
    }

    private static Answer forScript() {
        return new Answer.ForScript("");
    }

    // --- start --------------------------------------------------------------------------------

    private Answer start(Task task) {
        AddressResource address = task.address();
        Optional<AddressArgument> argument = AddressArgument.of(address.resource());
        if (argument.isEmpty()
                || !(address.place(interfaces, routes)
                        instanceof InterfaceSelector.Found(int index, int prefix))) {
            return forScript();
        }
        InterfaceState on =
                interfaces.stream().filter(i -> i.index() == index).findFirst().orElseThrow();
        InterfaceAddress bare =
                InterfaceAddress.of(index, address.address(), prefix, Lifetime.FOREVER);
        Optional<InterfaceAddress> wanted =
                v4(address) ? asWritten(bare, argument.get(), on) : Optional.of(v6(bare));
        return wanted.map(it -> add(task, it, on)).orElseGet(AddressActions::forScript);
    }

    /** Empty for what only the script's tools may understand. */
    private static Optional<InterfaceAddress> asWritten(
            InterfaceAddress bare, AddressArgument argument, InterfaceState on) {
        String label = argument.label().isEmpty() ? "" : on.name() + ":" + argument.label();
        if (label.length() > InterfaceAddress.LABEL_BYTES_MAX) {
            return Optional.empty();
        }
        InterfaceAddress labelled = scoped(bare).withLabel(label);
        String broadcast = argument.broadcast();
        return switch (broadcast) {
            case "", "+", "-" ->
                    Optional.of(
                            bare.prefix() >= NO_BROADCAST_FROM
                                    ? labelled
                                    : labelled.withBroadcast(end(bare, !broadcast.equals("-"))));
            default -> ipv4(broadcast).map(labelled::withBroadcast);
        };
    }

    /** As "ip" does where no scope is named. */
    private static InterfaceAddress scoped(InterfaceAddress bare) {
        boolean loopback = (bare.address().getAddress()[0] & 0xff) == LOOPBACK_NETWORK;
        return loopback ? bare.withScope(HOST_SCOPE) : bare;
    }

    /** The last address of its network, or the first. */
    private static InetAddress end(InterfaceAddress place, boolean last) {
        byte[] bytes = place.address().getAddress();
        for (int bit = place.prefix(); bit < BITS_V4; bit++) {
            int mask = 0x80 >> (bit % Byte.SIZE);
            int at = bit / Byte.SIZE;
            bytes[at] = (byte) (last ? bytes[at] | mask : bytes[at] & ~mask);
        }
        return AddressMessage.ip(bytes);
    }

    private static Optional<InetAddress> ipv4(String text) {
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
     * At once and without the kernel's own question, since the former owner is gone; and never the
     * source of what this host sends by itself.
     */
    private static InterfaceAddress v6(InterfaceAddress bare) {
        return bare.withoutDuplicateDetection().withLifetime(Lifetime.FOREVER).unpreferred();
    }

    private Answer add(Task task, InterfaceAddress wanted, InterfaceState on) {
        Optional<Lease> lease = task.lease().get();
        Moment before = BootClock.now();
        Optional<Lifetime> lifetime =
                lease.isEmpty() ? Optional.of(Lifetime.FOREVER) : lease.get().left(before);
        if (lifetime.isEmpty()) {
            return tooLate(wanted);
        }
        InterfaceAddress next =
                lease.filter(it -> !wanted.ipv4() && hasNetwork(wanted, it)).isPresent()
                        ? wanted.withoutNetworkRoute()
                        : wanted;
        InterfaceAddress leased =
                wanted.ipv4()
                        ? next.withLifetime(lifetime.get())
                        : next.withLifetime(lifetime.get()).unpreferred();
        AddressChange change = netlink.add(leased);
        if (!(change instanceof AddressChange.Made)) {
            return refused(change);
        }
        if (lease.isPresent() && BootClock.now().reached(before.plus(STANDSTILL))) {
            // It would live for longer than was promised; another node may have it by now.
            netlink.delete(leased);
            return tooLate(wanted);
        }
        addresses.add(leased);
        // An interface that is down would hold the address and reach nobody.
        if (!on.up() && netlink.bringUp(on.index()) instanceof Outcome.Failed(String reason)) {
            return new Answer.Done(new ScriptResult(0, false, "", reason));
        }
        return done(DONE);
    }

    /** Somebody else may have added it since we looked. */
    private static Answer refused(AddressChange change) {
        return new Answer.ForScript(
                change instanceof AddressChange.Refused(String reason) ? reason : "");
    }

    private static Answer tooLate(InterfaceAddress address) {
        String why = "heartbeat has been silent for too long to add %s now".formatted(address);
        return new Answer.Done(new ScriptResult(AddressMachine.TOO_LATE, false, "", why));
    }

    /** The network of the address has a route here that does not end with one of our leases. */
    private boolean hasNetwork(InterfaceAddress wanted, Lease lease) {
        Predicate<Route> same =
                route ->
                        route.index() == wanted.index()
                                && route.prefix() == wanted.prefix()
                                && route.direct()
                                && route.covers(wanted.address());
        return routes.stream()
                .filter(same)
                .anyMatch(
                        route ->
                                route.secondsLeft().isEmpty()
                                        || route.secondsLeft().getAsInt() > lease.seconds());
    }

    // --- stop ---------------------------------------------------------------------------------

    private Answer stop(List<InterfaceAddress> places) {
        for (InterfaceAddress place : places) {
            // Else the kernel removes all later addresses of the same network along with it.
            if (place.ipv4()
                    && netlink.keepOtherAddresses(place.index())
                            instanceof Outcome.Failed(String reason)) {
                return new Answer.ForScript(reason);
            }
            if (netlink.delete(place) instanceof AddressChange.Refused(String reason)) {
                return new Answer.ForScript(reason);
            }
            addresses.remove(place);
        }
        return done(DONE);
    }
}
