package heartbeat4j.vm;

import static heartbeat4j.vm.PlainCluster.awaitHealth;
import static heartbeat4j.vm.PlainCluster.hasAddress;
import static heartbeat4j.vm.VmLab.ALICE;
import static heartbeat4j.vm.VmLab.BOB;
import static heartbeat4j.vm.VmLab.DAVE;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.control;
import static heartbeat4j.vm.VmLab.onBoth;
import static heartbeat4j.vm.VmLab.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * A virtual IP on a VLAN of an active-backup bond moves only when the bond has lost all its ports.
 * The heartbeats use that VLAN and a second link. The tests share one cluster and run in order.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class BondIT {
  private static final String ADDRESS = "192.0.2.100";
  private static final int PORT = 7000;
  private static final List<String> BOND_PORTS = List.of("eth3", "eth4");

  /** Together, the pauses outlast deadtime and the address lease. */
  private static final int REQUESTS = 70;

  private static final Duration REQUEST_PAUSE = Duration.ofSeconds(1);

  private static final String NODE_SETUP =
      """
      case $(hostname) in alice) n=5 ;; bob) n=6 ;; esac
      cat >>/etc/network/interfaces <<END
      iface bond0 inet manual
        bond-slaves eth3 eth4
        bond-mode active-backup
        bond-miimon 100
      iface bond0.10 inet static
        address 192.0.2.$n/24
      END
      ifup bond0 bond0.10
      systemd-run -q python3 ~/traffic.py serve $(hostname) ~
      echo alice 192.0.2.100/24/bond0.10 >/etc/ha.d/haresources
      ha check
      systemctl start heartbeat
      """;

  private static final String CLIENT_SETUP =
      """
      ip link set eth3 up
      ip link add link eth3 name eth3.10 up type vlan id 10
      ip address add 192.0.2.9/24 dev eth3.10
      """;

  @BeforeAll
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  static void install() {
    PlainCluster.install("ucast bond0.10 192.0.2.5\nucast bond0.10 192.0.2.6");
    for (String host : List.of(ALICE, BOB, DAVE)) {
      control("put", host, Traffic.SCRIPT);
    }
    run(DAVE, CLIENT_SETUP);
    onBoth(NODE_SETUP);
    awaitAnswerFrom(ALICE);
    awaitHealth();
  }

  @AfterAll
  static void remove() throws IOException {
    VmLab.down();
  }

  @Test
  @Order(1)
  void lossOfTheActivePortMovesNothing() throws IOException, InterruptedException {
    String port = activePort(ALICE);
    String log = addressLog();
    assertTrue(log.contains(" start"), log);
    try (Traffic.Held connection = Traffic.holdFrom(DAVE, ADDRESS, PORT)) {
      assertEquals(List.of(ALICE), connection.servers());

      control("cable", ALICE, port, "off");

      await("the bond uses its other port", () -> !List.of(port, "").contains(activePort(ALICE)));
      for (int i = 0; i < REQUESTS; i++) {
        assertEquals(List.of(ALICE), connection.servers());
        Thread.sleep(REQUEST_PAUSE);
      }
    }
    assertEquals(log, addressLog(), "starts and stops of the address");
    assertFalse(hasAddress(BOB, ADDRESS));
    awaitHealth();
  }

  @Test
  @Order(2)
  void lossOfAllPortsMovesTheAddress() {
    BOND_PORTS.forEach(port -> control("cable", ALICE, port, "off"));

    awaitAnswerFrom(BOB);
    assertFalse(hasAddress(ALICE, ADDRESS));
    String status = VmLab.attempt(ALICE, "ha status --verbose").text();
    assertTrue(status.contains("bond0.10 has no carrier"), status);
  }

  @Test
  @Order(3)
  void nodeServesAgainWhenOnePortHasReturned() {
    control("cable", ALICE, BOND_PORTS.getFirst(), "on");

    awaitHealth();
    PlainCluster.move(ADDRESS, ALICE);
    awaitAnswerFrom(ALICE);
  }

  /** Empty while the bond has none. */
  private static String activePort(String host) {
    return run(host, "cat /sys/class/net/bond0/bonding/active_slave");
  }

  private static String addressLog() {
    String calls = "journalctl -t heartbeat | sed -En '/IPaddr.* (start|stop)/p'";
    return run(ALICE, calls) + run(BOB, calls);
  }

  private static void awaitAnswerFrom(String host) {
    String request = "python3 traffic.py ask %s %d 1".formatted(ADDRESS, PORT);
    await(host + " serves the client", () -> run(DAVE, request).equals(host));
  }
}
