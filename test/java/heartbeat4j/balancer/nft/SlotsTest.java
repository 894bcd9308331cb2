package heartbeat4j.balancer.nft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.nft.Slots.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotsTest {
  private static final int COUNT = 840;

  private static List<Part> parts(int... weights) {
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < weights.length; i++) {
      parts.add(new Part("198.51.100." + i + ":80", i + 1, weights[i]));
    }
    return parts;
  }

  private static long share(int[] slots, int mark) {
    return IntStream.of(slots).filter(slot -> slot == mark).count();
  }

  @Test
  void roundRobinInterleavesTheServers() {
    assertArrayEquals(new int[] {1, 2}, Slots.assignRoundRobin(parts(2, 2), 6));
    assertArrayEquals(new int[] {1, 2, 1}, Slots.assignRoundRobin(parts(2, 1), 6));
  }

  @Test
  void slotCountsAreProportionalToTheWeights() {
    for (int[] slots :
        List.of(
            Slots.assignRoundRobin(parts(5, 3, 2), COUNT),
            Slots.assignContiguousRanges(parts(5, 3, 2), COUNT))) {
      assertEquals(10, slots.length);
      assertEquals(5, share(slots, 1));
      assertEquals(3, share(slots, 2));
      assertEquals(2, share(slots, 3));
    }
  }

  @Test
  void everyServerGetsASlotEvenWithExtremeWeights() {
    for (int[] slots :
        List.of(
            Slots.assignRoundRobin(parts(60_000, 20_001, 1), COUNT),
            Slots.assignContiguousRanges(parts(60_000, 20_001, 1), COUNT))) {
      assertEquals(630, share(slots, 1));
      assertEquals(210, share(slots, 2));
      assertEquals(1, share(slots, 3));
    }
  }

  @Test
  void removingAServerReassignsOnlyItsSlots() {
    int[] before = Slots.assignByRendezvousHash(parts(5, 3, 2), COUNT);

    int[] after = Slots.assignByRendezvousHash(parts(5, 3, 2).subList(0, 2), COUNT);

    for (int i = 0; i < COUNT; i++) {
      assertTrue(before[i] == 3 || before[i] == after[i], "number " + i);
    }
    assertTrue(Math.abs(share(before, 1) - 420) < 60, "" + share(before, 1));
  }

  @Test
  void noServersYieldNoSlotsAndEmptySlotsAreOmitted() {
    assertEquals(0, Slots.assignRoundRobin(List.of(), COUNT).length);
    assertEquals(List.of("1 : 0x00000007"), Slots.formatMapElements(new int[] {0, 7, 0}, false));
    assertEquals(List.of("1-2 : 0x00000007"), Slots.formatMapElements(new int[] {0, 7, 7}, true));
  }
}
