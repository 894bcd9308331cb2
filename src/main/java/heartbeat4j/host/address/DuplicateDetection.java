package heartbeat4j.host.address;

import heartbeat4j.host.netlink.AddressChange;
import heartbeat4j.host.netlink.InterfaceAddress;
import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.host.netlink.Netlink;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Tracks the kernel's duplicate address detection for an IPv6 address that a script has added. */
public final class DuplicateDetection {
    /** The kernel asks for two seconds at most; without a carrier it does not begin. */
    private static final Duration LIMIT = Duration.ofSeconds(4);

    private static final Duration PAUSE = Duration.ofMillis(50);

    private DuplicateDetection() {}

    /** What it says. */
    public sealed interface Verdict {
        /** The address is in use, or is of a kind that it does not ask for. */
        record Used() implements Verdict {}

        /** Another host has it. */
        record Duplicate(InterfaceAddress place, String on) implements Verdict {}

        /** It has not found out. */
        record Open(String on) implements Verdict {}
    }

    /** Blocks a platform thread until the kernel has found out, or the limit is over. */
    public static Verdict await(AddressResource address) throws IOException, InterruptedException {
        try (Netlink netlink = Netlink.open()) {
            Verdict verdict = look(netlink, address);
            long end = System.nanoTime() + LIMIT.toNanos();
            while (verdict instanceof Verdict.Open && System.nanoTime() < end) {
                Thread.sleep(PAUSE);
                verdict = look(netlink, address);
            }
            return verdict;
        }
    }

    private static Verdict look(Netlink netlink, AddressResource address) throws IOException {
        NetworkSnapshot network = NetworkSnapshot.read(netlink);
        List<InterfaceAddress> unused =
                network.places(address).stream().filter(place -> !place.usable()).toList();
        if (unused.isEmpty()) {
            return new Verdict.Used();
        }
        InterfaceAddress place = unused.getFirst();
        String on = network.on(place).map(InterfaceState::name).orElse("an interface");
        return place.duplicate() ? new Verdict.Duplicate(place, on) : new Verdict.Open(on);
    }

    /** Uses it all the same; returns why that cannot be. */
    public static Optional<String> overrule(InterfaceAddress place) throws IOException {
        try (Netlink netlink = Netlink.open()) {
            netlink.delete(place);
            return netlink.add(place.withoutDuplicateDetection())
                            instanceof AddressChange.Refused(String reason)
                    ? Optional.of(reason)
                    : Optional.empty();
        }
    }
}
