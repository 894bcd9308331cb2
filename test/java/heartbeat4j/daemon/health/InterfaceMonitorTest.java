package heartbeat4j.daemon.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InterfaceMonitorTest {
  private static final Moment START = new Moment(1_000_000_000_000L);

  private final InterfaceMonitor monitor = new InterfaceMonitor();
  private Moment now = START;

  private static InterfaceState state(int index, String name, boolean up, boolean carrier) {
    return new InterfaceState(index, name, Optional.empty(), up, carrier, false, "veth");
  }

  private static final InterfaceState GOOD = state(3, "eth1", true, true);
  private static final InterfaceState UNPLUGGED = state(3, "eth1", true, false);

  @BeforeEach
  void addInterfaces() {
    monitor.replaceAll(
        now, List.of(GOOD, state(4, "eth2", true, false), state(5, "eth3", false, false)));
  }

  private void advance(double seconds) {
    now = now.plus(Duration.ofMillis((long) (seconds * 1000)));
  }

  private void assertResult(boolean good, String detail) {
    assertEquals(new HealthProbe.Result(good, detail), monitor.healthOf(now, "eth1"));
  }

  @Test
  void initialStateIsReportedImmediately() {
    assertResult(true, "eth1 has carrier");
    assertEquals(
        new HealthProbe.Result(false, "eth2 has no carrier"), monitor.healthOf(now, "eth2"));
    assertEquals(new HealthProbe.Result(false, "eth3 is set down"), monitor.healthOf(now, "eth3"));
    assertEquals(
        new HealthProbe.Result(false, "interface eth9 does not exist"),
        monitor.healthOf(now, "eth9"));
  }

  @Test
  void carrierLossFailsImmediatelyAndRecoversAfterTwoSeconds() {
    monitor.update(now, UNPLUGGED);
    assertResult(false, "eth1 has no carrier");

    monitor.update(now, GOOD);
    advance(1.9);
    assertResult(false, "eth1 regained carrier less than 2 s ago");
    advance(0.1);
    assertResult(true, "eth1 has carrier");
  }

  /** The first carrier after a boot or a hot-plug is not a flap, so no delay applies. */
  @Test
  void firstCarrierIsHealthyWithoutARecoveryDelay() {
    monitor.update(now, state(4, "eth2", true, true));
    monitor.update(now, state(6, "eth4", true, false));
    monitor.update(now, state(6, "eth4", true, true));

    assertEquals(new HealthProbe.Result(true, "eth2 has carrier"), monitor.healthOf(now, "eth2"));
    assertEquals(new HealthProbe.Result(true, "eth4 has carrier"), monitor.healthOf(now, "eth4"));
  }

  @Test
  void flappingInterfaceStaysUnhealthy() {
    for (int i = 0; i < 10; i++) {
      monitor.update(now, UNPLUGGED);
      advance(0.5);
      monitor.update(now, GOOD);
      advance(1.5);
      assertResult(false, "eth1 regained carrier less than 2 s ago");
    }
    // A repeated event with the same state does not restart the delay.
    monitor.update(now, GOOD);
    advance(0.5);
    assertResult(true, "eth1 has carrier");
  }

  @Test
  void aRemovedOrRenamedInterfaceIsMissing() {
    monitor.remove(GOOD);
    monitor.update(now, state(3, "wan0", true, true));

    assertResult(false, "interface eth1 does not exist");
  }

  @Test
  void removingAnInterfaceKeepsANewOneWithTheSameName() {
    InterfaceState other = state(9, "eth1", true, true);
    monitor.update(now, other);

    monitor.remove(GOOD);

    assertResult(true, "eth1 has carrier");
  }

  @Test
  void interfaceAbsentFromAResyncIsMissing() {
    monitor.replaceAll(now, List.of());

    assertResult(false, "interface eth1 does not exist");
  }

  @Test
  void interfaceIsFoundByItsAltname() {
    monitor.update(
        now,
        new InterfaceState(
            3, "eth1", List.of("enp3s0"), Optional.empty(), true, true, false, "", 0));

    assertEquals(
        new HealthProbe.Result(true, "enp3s0 has carrier"), monitor.healthOf(now, "enp3s0"));
    assertResult(true, "eth1 has carrier");
  }
}
