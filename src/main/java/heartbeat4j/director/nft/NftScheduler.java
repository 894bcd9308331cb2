package heartbeat4j.director.nft;

import heartbeat4j.director.model.VirtualService;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A scheduler expressed in nftables: how a new connection gets its slot number, and so its real
 * server.
 */
enum NftScheduler {
    IN_TURN,
    CHANCE,
    CLIENT,
    CLIENT_AND_PORT,
    TARGET,
    /** The available server with the highest weight gets all connections. */
    HEAVIEST;

    /** Must be equal on both load balancers, or they would choose different servers. */
    private static final String SEED = "0x5eed";

    /** The target maximum of round-robin slots; each is a map element in the kernel. */
    private static final int TURNS_MAX = 840;

    /** The same for random selection, where a server's whole range is one element. */
    private static final int CHANCES_MAX = 20_000;

    /** Empty for a scheduler that only IPVS has. */
    static Optional<NftScheduler> of(VirtualService service) {
        boolean port =
                service.schedulerFlags()
                        .filter(f -> f.matches(".*([sm]h-port|flag-2).*"))
                        .isPresent();
        return switch (service.scheduler()) {
            case "rr", "wrr" -> Optional.of(IN_TURN);
            case "random", "lc", "wlc", "sed", "nq", "twos" -> Optional.of(CHANCE);
            case "sh", "mh" -> Optional.of(port ? CLIENT_AND_PORT : CLIENT);
            case "dh" -> Optional.of(TARGET);
            case "fo", "ovf" -> Optional.of(HEAVIEST);
            default -> Optional.empty();
        };
    }

    /** Whether the other load balancer computes the same slot from the same packet. */
    boolean same() {
        return this == CLIENT || this == CLIENT_AND_PORT || this == TARGET;
    }

    /**
     * An nftables expression that gives a new connection its server's mark.
     *
     * @param slots the server mark of each slot; 0 for none
     */
    String lookup(boolean v6, int[] slots) {
        if (this == IN_TURN && isRow(slots)) {
            // The kernel creates a service without its own map in half the time.
            return number(v6, slots.length) + " offset " + slots[0];
        }
        return "%s map { %s }"
                .formatted(
                        number(v6, slots.length),
                        String.join(", ", Slots.elements(slots, this == CHANCE)));
    }

    private static boolean isRow(int[] slots) {
        for (int i = 0; i < slots.length; i++) {
            if (slots[i] == 0 || slots[i] != slots[0] + i) {
                return false;
            }
        }
        return true;
    }

    private String number(boolean v6, int below) {
        String ip = v6 ? "ip6" : "ip";
        String hash = " mod " + below + " seed " + SEED;
        return switch (this) {
            case IN_TURN, HEAVIEST -> "numgen inc mod " + below;
            case CHANCE -> "numgen random mod " + below;
            case CLIENT -> "jhash " + ip + " saddr" + hash;
            case CLIENT_AND_PORT -> "jhash " + ip + " saddr . th sport" + hash;
            case TARGET -> "jhash " + ip + " daddr" + hash;
        };
    }

    /**
     * Returns the server mark of each slot.
     *
     * @param count the number of slots for hash schedulers, on which both load balancers must agree
     * @param turn rotates the round-robin sequence, because each update resets the kernel's counter
     */
    int[] slots(List<Slots.Part> parts, int count, int turn) {
        return switch (this) {
            case IN_TURN -> rotated(Slots.inTurn(byMark(parts), TURNS_MAX), turn);
            case CHANCE -> Slots.blocks(parts, CHANCES_MAX);
            case CLIENT, CLIENT_AND_PORT, TARGET -> Slots.steady(parts, count);
            case HEAVIEST -> Slots.blocks(heaviest(parts), 1);
        };
    }

    private static List<Slots.Part> byMark(List<Slots.Part> parts) {
        return parts.stream().sorted(Comparator.comparingInt(Slots.Part::mark)).toList();
    }

    private static int[] rotated(int[] slots, int turn) {
        int[] rotated = new int[slots.length];
        for (int i = 0; i < slots.length; i++) {
            rotated[i] = slots[(i + turn) % slots.length];
        }
        return rotated;
    }

    private static List<Slots.Part> heaviest(List<Slots.Part> parts) {
        int most = parts.stream().mapToInt(Slots.Part::weight).max().orElse(0);
        return parts.stream().filter(part -> part.weight() == most).limit(1).toList();
    }
}
