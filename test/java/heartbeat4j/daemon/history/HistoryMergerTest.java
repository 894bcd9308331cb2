package heartbeat4j.daemon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HistoryMergerTest {
  private static final long DAY = 86_400_000;
  private static final long START = 1000 * DAY;

  /** A node that knows the true causes of its events; each event is named by its number. */
  private static final class Model {
    final String name;
    final List<StoredEvent> events = new ArrayList<>();
    final BitSet known = new BitSet();
    Map<String, MessageId> received = new TreeMap<>();
    MessageId sent = new MessageId(1, 0);
    long bootedAt = START - DAY;
    long skew;

    Model(String name) {
      this.name = name;
    }

    ClockReading clock(long now) {
      return new ClockReading(sent.generation(), now - bootedAt, now + skew);
    }

    void record(long now, int number) {
      HistoryEvent event = HistoryEvent.of(EventKind.COMMAND).withMillis(number);
      events.add(new StoredEvent(name, clock(now), sent, received, event));
      received = new TreeMap<>();
      known.set(number);
    }

    /** Only a node's own events count, as the receiver may not record what it learns. */
    void sendTo(Model other) {
      sent = new MessageId(sent.generation(), sent.sequence() + 1);
      other.received.put(name, sent);
      events.forEach(it -> other.known.set((int) it.event().millis()));
    }

    void reboot(long now) {
      bootedAt = now;
      sent = new MessageId(sent.generation() + 1, 0);
      received = new TreeMap<>();
      known.clear();
      events.forEach(it -> known.set((int) it.event().millis()));
    }

    NodeEvents queried(long now, long error) {
      return new NodeEvents(name, clock(now), now + error, events);
    }
  }

  private record Run(List<TimedEvent> merged, List<Long> times, List<BitSet> causes) {}

  private static Run run(long seed, boolean reboots, int errorMax) {
    Random random = new Random(seed);
    List<Model> nodes = List.of(new Model("a"), new Model("b"), new Model("c"));
    List<Long> times = new ArrayList<>();
    List<BitSet> causes = new ArrayList<>();
    long now = START;
    for (int i = 0; i < 200; i++) {
      now += random.nextInt(20);
      Model node = nodes.get(random.nextInt(3));
      Model other = nodes.get(random.nextInt(3));
      int choice = i < 3 ? 99 : random.nextInt(100);
      node = i < 3 ? nodes.get(i) : node;
      if (choice < 10) {
        node.skew = random.nextLong(-DAY, DAY);
      } else if (choice < 50 && node != other) {
        node.sendTo(other);
      } else {
        if (reboots && choice < 54) {
          node.reboot(now);
        }
        causes.add((BitSet) node.known.clone());
        node.record(now, times.size());
        times.add(now);
      }
    }
    List<NodeEvents> queried = new ArrayList<>();
    for (Model node : nodes) {
      queried.add(node.queried(now, random.nextInt(-errorMax, errorMax + 1)));
    }
    return new Run(HistoryMerger.merge(queried), times, causes);
  }

  @Test
  void eventTimesWithinABootAreUnaffectedByClockSkewAndJumps() {
    for (long seed = 0; seed < 100; seed++) {
      Run run = run(seed, false, 0);

      assertEquals(run.times().size(), run.merged().size());
      for (TimedEvent event : run.merged()) {
        long expected = run.times().get((int) event.event().millis());
        assertEquals(expected, event.millis(), "seed " + seed);
      }
    }
  }

  @Test
  void causalOrderSurvivesRebootsClockJumpsAndWrongOffsets() {
    for (long seed = 0; seed < 500; seed++) {
      Run run = run(seed, true, 500);

      BitSet shown = new BitSet();
      for (TimedEvent event : run.merged()) {
        int number = (int) event.event().millis();
        BitSet missing = run.causes().get(number);
        missing.andNot(shown);
        assertEquals(new BitSet(), missing, "seed " + seed + ", causes of " + number);
        shown.set(number);
      }
      assertEquals(run.times().size(), shown.cardinality(), "seed " + seed);
    }
  }

  @Test
  void eventsOfABootWithAWrongClockAreShiftedWithoutMovingPeerEvents() {
    Model fenced = new Model("a");
    Model survivor = new Model("b");
    fenced.skew = 3_600_000;
    fenced.record(START, 0);
    fenced.record(START + 40, 1);
    fenced.sendTo(survivor);
    survivor.record(START + 3000, 2);
    fenced.reboot(START + DAY);
    fenced.skew = 0;
    long now = START + 2 * DAY;

    List<TimedEvent> merged =
        HistoryMerger.merge(List.of(survivor.queried(now, 0), fenced.queried(now, 0)));

    assertEquals(List.of("a", "a", "b"), merged.stream().map(TimedEvent::node).toList());
    assertEquals(40, merged.get(1).millis() - merged.get(0).millis());
    assertEquals(START + 3000, merged.get(2).millis());
  }
}
