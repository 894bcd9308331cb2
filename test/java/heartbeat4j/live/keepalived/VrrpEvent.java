package heartbeat4j.live.keepalived;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Something that happens to one host of a {@link VrrpSetup}. */
sealed interface VrrpEvent {
  String host();

  /** The daemon starts, after the host has booted if necessary. */
  record Start(String host) implements VrrpEvent {}

  record Stop(String host) implements VrrpEvent {}

  record PowerCut(String host) implements VrrpEvent {}

  /** A tracked script or interface begins to fail, or recovers if it was failing. */
  record Toggle(String host, String track) implements VrrpEvent {}

  /**
   * Draws one outage and six changes of checks. The hosts start one after the other, because with
   * nopreempt a simultaneous start is a race.
   */
  static List<VrrpEvent> draw(Random random, VrrpSetup setup) {
    List<String> tracks =
        setup.units().stream()
            .flatMap(it -> it.tracks().stream())
            .map(VrrpSetup.Track::name)
            .distinct()
            .toList();
    List<VrrpEvent> events = new ArrayList<>();
    String track = VrrpSetup.pick(random, tracks);
    for (int i = 0; i < 6; i++) {
      // Repeating a check makes it recover, or fail on both hosts.
      track = random.nextBoolean() ? track : VrrpSetup.pick(random, tracks);
      events.add(new Toggle(VrrpSetup.pick(random, VrrpSetup.HOSTS), track));
    }
    String victim = VrrpSetup.pick(random, VrrpSetup.HOSTS);
    int outage = random.nextInt(events.size());
    events.add(outage + random.nextInt(2), new Start(victim));
    events.add(outage, random.nextBoolean() ? new Stop(victim) : new PowerCut(victim));
    List<String> order = random.nextBoolean() ? VrrpSetup.HOSTS : VrrpSetup.HOSTS.reversed();
    events.addAll(0, order.stream().map(Start::new).toList());
    return events;
  }
}
