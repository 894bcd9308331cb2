package heartbeat4j.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.Moment;
import heartbeat4j.host.netlink.InterfaceState;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

class InterfaceMonitorTest {
    private static final Moment START = new Moment(1_000_000_000_000L);

    private final InterfaceMonitor watch = new InterfaceMonitor();
    private Moment now = START;

    private static InterfaceState state(int index, String name, boolean up, boolean carrier) {
        return new InterfaceState(index, name, Optional.empty(), up, carrier, false, "veth");
    }

    private static final InterfaceState GOOD = state(3, "eth1", true, true);
    private static final InterfaceState UNPLUGGED = state(3, "eth1", true, false);

    @BeforeEach
    void look() {
        watch.replaceAll(
                now, List.of(GOOD, state(4, "eth2", true, false), state(5, "eth3", false, false)));
    }

    private void after(double seconds) {
        now = now.plus(Duration.ofMillis((long) (seconds * 1000)));
    }

    private void answers(boolean good, String words) {
        assertEquals(new HealthProbe.Result(good, words), watch.answer(now, "eth1"));
    }

    @Test
    void atTheFirstLookALinkIsAsItIs() {
        answers(true, "eth1 has carrier");
        assertEquals(
                new HealthProbe.Result(false, "eth2 has no carrier"), watch.answer(now, "eth2"));
        assertEquals(new HealthProbe.Result(false, "eth3 is set down"), watch.answer(now, "eth3"));
        assertEquals(
                new HealthProbe.Result(false, "interface eth9 does not exist"),
                watch.answer(now, "eth9"));
    }

    @Test
    void aLostLinkIsBadAtOnceAndGoodWhenItHasBeenBackForAMoment() {
        watch.update(now, UNPLUGGED);
        answers(false, "eth1 has no carrier");

        watch.update(now, GOOD);
        after(1.9);
        answers(false, "eth1 regained carrier less than 2 s ago");
        after(0.1);
        answers(true, "eth1 has carrier");
    }

    /** A host that boots, or a card that was plugged in: nothing flaps. */
    @Test
    void aFirstCarrierIsGoodAtOnce() {
        watch.update(now, state(4, "eth2", true, true));
        watch.update(now, state(6, "eth4", true, false));
        watch.update(now, state(6, "eth4", true, true));

        assertEquals(new HealthProbe.Result(true, "eth2 has carrier"), watch.answer(now, "eth2"));
        assertEquals(new HealthProbe.Result(true, "eth4 has carrier"), watch.answer(now, "eth4"));
    }

    @Test
    void aLinkThatFlapsStaysBad() {
        for (int i = 0; i < 10; i++) {
            watch.update(now, UNPLUGGED);
            after(0.5);
            watch.update(now, GOOD);
            after(1.5);
            answers(false, "eth1 regained carrier less than 2 s ago");
        }
        // Told again that all is well, it does not begin anew.
        watch.update(now, GOOD);
        after(0.5);
        answers(true, "eth1 has carrier");
    }

    @Test
    void aRemovedOrRenamedInterfaceIsMissing() {
        watch.remove(GOOD);
        watch.update(now, state(3, "wan0", true, true));

        answers(false, "interface eth1 does not exist");
    }

    @Test
    void anInterfaceThatTookTheNameOfAnotherIsNotRemovedWithIt() {
        InterfaceState other = state(9, "eth1", true, true);
        watch.update(now, other);

        watch.remove(GOOD);

        answers(true, "eth1 has carrier");
    }

    @Test
    void whatIsNotThereAtAFurtherLookIsMissing() {
        watch.replaceAll(now, List.of());

        answers(false, "interface eth1 does not exist");
    }

    @Test
    void anyNameOfAnInterfaceWillDo() {
        watch.update(
                now,
                new InterfaceState(
                        3, "eth1", List.of("enp3s0"), Optional.empty(), true, true, false, "", 0));

        assertEquals(
                new HealthProbe.Result(true, "enp3s0 has carrier"), watch.answer(now, "enp3s0"));
        answers(true, "eth1 has carrier");
    }
}
