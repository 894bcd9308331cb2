package heartbeat4j.balancer.nft;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/**
 * Divides a range of slot numbers among real servers in proportion to their weights. The kernel
 * picks a slot for each new connection and looks up its server.
 */
final class Slots {
  private Slots() {}

  /**
   * A real server and its weight.
   *
   * @param name the hash key for {@link #assignByRendezvousHash}
   * @param mark identifies the server in the kernel; never 0
   */
  record Part(String name, int mark, int weight) {
    Part {
      check(mark != 0 && weight > 0, "%s has mark %d and weight %d", name, mark, weight);
    }
  }

  /**
   * Round robin: interleaves the servers as evenly as possible.
   *
   * @param slotsMax beyond this many slots the weights are approximated; each server gets at least
   *     one
   */
  static int[] assignRoundRobin(List<Part> parts, int slotsMax) {
    record Turn(int part, int number, double at) {
      Turn next(int weight) {
        return new Turn(part, number + 1, (number + 1.5) / weight);
      }
    }
    int[] weights = reduceWeights(parts, slotsMax);
    PriorityQueue<Turn> turns =
        new PriorityQueue<>(Comparator.comparingDouble(Turn::at).thenComparingInt(Turn::part));
    for (int i = 0; i < weights.length; i++) {
      turns.add(new Turn(i, -1, 0).next(weights[i]));
    }
    int[] slots = new int[IntStream.of(weights).sum()];
    for (int i = 0; i < slots.length; i++) {
      Turn turn = turns.remove();
      slots[i] = parts.get(turn.part()).mark();
      turns.add(turn.next(weights[turn.part()]));
    }
    return slots;
  }

  /** One contiguous range per server, which is enough for random selection. */
  static int[] assignContiguousRanges(List<Part> parts, int slotsMax) {
    int[] weights = reduceWeights(parts, slotsMax);
    int[] slots = new int[IntStream.of(weights).sum()];
    int from = 0;
    for (int i = 0; i < weights.length; i++) {
      Arrays.fill(slots, from, from + weights[i], parts.get(i).mark());
      from += weights[i];
    }
    return slots;
  }

  /** The smallest weights with the same ratios, approximated if their sum is too large. */
  private static int[] reduceWeights(List<Part> parts, int slotsMax) {
    long total = parts.stream().mapToLong(Part::weight).sum();
    long divisor = parts.stream().mapToLong(Part::weight).reduce(0, Slots::gcd);
    double scale = total > slotsMax * divisor ? (double) slotsMax / total : 1.0 / divisor;
    return parts.stream()
        .mapToInt(part -> (int) Math.max(1, Math.round(part.weight() * scale)))
        .toArray();
  }

  private static long gcd(long one, long other) {
    return other == 0 ? one : gcd(other, one % other);
  }

  /**
   * Weighted rendezvous hashing: every load balancer computes the same slots, and removing a server
   * moves only that server's slots.
   */
  static int[] assignByRendezvousHash(List<Part> parts, int count) {
    int[] slots = new int[parts.isEmpty() ? 0 : count];
    for (int i = 0; i < slots.length; i++) {
      double bestScore = -1;
      for (Part part : parts) {
        double score = -part.weight() / Math.log(hashToUnitInterval(part.name(), i));
        if (score > bestScore) {
          bestScore = score;
          slots[i] = part.mark();
        }
      }
    }
    return slots;
  }

  /** A hash between 0 and 1, equal on every host. */
  private static double hashToUnitInterval(String name, int number) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * 0x100000001b3L;
    }
    hash += number * 0x9E3779B97F4A7C15L;
    hash = (hash ^ (hash >>> 30)) * 0xBF58476D1CE4E5B9L;
    hash = (hash ^ (hash >>> 27)) * 0x94D049BB133111EBL;
    hash ^= hash >>> 31;
    return ((hash >>> 11) + 0.5) / (1L << 53);
  }

  /**
   * Formats slots as map elements, such as {@code 0 : 0x48400001}; mark 0 is omitted.
   *
   * @param ranges merges adjacent equal slots, as in {@code 0-4 : 0x48400001}
   */
  static List<String> formatMapElements(int[] slots, boolean ranges) {
    List<String> elements = new ArrayList<>();
    for (int first = 0, last; first < slots.length; first = last + 1) {
      last = first;
      while (ranges && last + 1 < slots.length && slots[last + 1] == slots[first]) {
        last++;
      }
      if (slots[first] != 0) {
        String numbers = first == last ? "" + first : first + "-" + last;
        elements.add(numbers + " : " + NftTable.formatMark(slots[first]));
      }
    }
    return elements;
  }
}
