package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.VirtualService;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A scheduler expressed in nftables: how a new connection gets its slot number, and so its real
 * server.
 */
enum NftScheduler {
  ROUND_ROBIN,
  RANDOM,
  SOURCE_HASH,
  SOURCE_PORT_HASH,
  DESTINATION_HASH,
  /** The available server with the highest weight gets all connections. */
  HIGHEST_WEIGHT;

  /** Must be equal on both load balancers, or they would choose different servers. */
  private static final String SEED = "0x5eed";

  /** The target maximum of round-robin slots; each is a map element in the kernel. */
  private static final int ROUND_ROBIN_SLOTS_MAX = 840;

  /** The same for random selection, where a server's whole range is one element. */
  private static final int RANDOM_SLOTS_MAX = 20_000;

  /** Empty for a scheduler that only IPVS has. */
  static Optional<NftScheduler> of(VirtualService service) {
    boolean port =
        service.schedulerFlags().filter(f -> f.matches(".*([sm]h-port|flag-2).*")).isPresent();
    return switch (service.scheduler()) {
      case "rr", "wrr" -> Optional.of(ROUND_ROBIN);
      case "random", "lc", "wlc", "sed", "nq", "twos" -> Optional.of(RANDOM);
      case "sh", "mh" -> Optional.of(port ? SOURCE_PORT_HASH : SOURCE_HASH);
      case "dh" -> Optional.of(DESTINATION_HASH);
      case "fo", "ovf" -> Optional.of(HIGHEST_WEIGHT);
      default -> Optional.empty();
    };
  }

  /** Whether the other load balancer computes the same slot from the same packet. */
  boolean isDeterministic() {
    return this == SOURCE_HASH || this == SOURCE_PORT_HASH || this == DESTINATION_HASH;
  }

  /**
   * An nftables expression that gives a new connection its server's mark.
   *
   * @param slots the server mark of each slot; 0 for none
   */
  String markExpression(boolean v6, int[] slots) {
    if (this == ROUND_ROBIN && hasConsecutiveMarks(slots)) {
      // The kernel creates a service without its own map in half the time.
      return slotExpression(v6, slots.length) + " offset " + slots[0];
    }
    return "%s map { %s }"
        .formatted(
            slotExpression(v6, slots.length),
            String.join(", ", Slots.formatMapElements(slots, this == RANDOM)));
  }

  private static boolean hasConsecutiveMarks(int[] slots) {
    for (int i = 0; i < slots.length; i++) {
      if (slots[i] == 0 || slots[i] != slots[0] + i) {
        return false;
      }
    }
    return true;
  }

  private String slotExpression(boolean v6, int slotCount) {
    String ip = v6 ? "ip6" : "ip";
    String hash = " mod " + slotCount + " seed " + SEED;
    return switch (this) {
      case ROUND_ROBIN, HIGHEST_WEIGHT -> "numgen inc mod " + slotCount;
      case RANDOM -> "numgen random mod " + slotCount;
      case SOURCE_HASH -> "jhash " + ip + " saddr" + hash;
      case SOURCE_PORT_HASH -> "jhash " + ip + " saddr . th sport" + hash;
      case DESTINATION_HASH -> "jhash " + ip + " daddr" + hash;
    };
  }

  /**
   * Returns the server mark of each slot.
   *
   * @param count the number of slots for hash schedulers, on which both load balancers must agree
   * @param rotation rotates the round-robin sequence, because each update resets the kernel's
   *     counter
   */
  int[] assignSlots(List<Slots.Part> parts, int count, int rotation) {
    return switch (this) {
      case ROUND_ROBIN ->
          rotate(Slots.assignRoundRobin(sortByMark(parts), ROUND_ROBIN_SLOTS_MAX), rotation);
      case RANDOM -> Slots.assignContiguousRanges(parts, RANDOM_SLOTS_MAX);
      case SOURCE_HASH, SOURCE_PORT_HASH, DESTINATION_HASH ->
          Slots.assignByRendezvousHash(parts, count);
      case HIGHEST_WEIGHT -> Slots.assignContiguousRanges(highestWeightServer(parts), 1);
    };
  }

  private static List<Slots.Part> sortByMark(List<Slots.Part> parts) {
    return parts.stream().sorted(Comparator.comparingInt(Slots.Part::mark)).toList();
  }

  private static int[] rotate(int[] slots, int rotation) {
    int[] rotated = new int[slots.length];
    for (int i = 0; i < slots.length; i++) {
      rotated[i] = slots[(i + rotation) % slots.length];
    }
    return rotated;
  }

  private static List<Slots.Part> highestWeightServer(List<Slots.Part> parts) {
    int maxWeight = parts.stream().mapToInt(Slots.Part::weight).max().orElse(0);
    return parts.stream().filter(part -> part.weight() == maxWeight).limit(1).toList();
  }
}
