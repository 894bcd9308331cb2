package heartbeat4j.vm;

import static heartbeat4j.vm.PlainCluster.awaitAddress;
import static heartbeat4j.vm.PlainCluster.awaitHealth;
import static heartbeat4j.vm.VmLab.ALICE;
import static heartbeat4j.vm.VmLab.BOB;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.bootId;
import static heartbeat4j.vm.VmLab.control;
import static heartbeat4j.vm.VmLab.peerOf;
import static heartbeat4j.vm.VmLab.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ManualPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * An NFS export on LVM, built as the manual says, loses no acknowledged write, and its clients see
 * no error. The tests share one cluster and run in order; each checks all writes since the first.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class NfsIT {
  private static final Path PAGE = Path.of("src/site/markdown/nfs-on-lvm.md");
  private static final String ADDRESS = "198.51.100.100";
  private static final int WRITES_AROUND_A_FAULT = 20;

  private static final String FENCING =
      """
      fence_agent timeout=240 alice fence_ipmilan ip=198.51.100.60 %1$s
      fence_agent timeout=240 bob fence_ipmilan ip=198.51.100.61 %1$s
      wait_for_all on
      """
          .formatted("lanplus=1 cipher=3 username=admin password=SECRET");

  private static final List<NfsWriter> WRITERS = new ArrayList<>();
  private static boolean damaged;

  @BeforeAll
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  static void install() throws IOException {
    PlainCluster.install(FENCING);
    VmLab.follow(ManualPage.read(PAGE));
    awaitAddress(ALICE, ADDRESS);
    WRITERS.add(new NfsWriter("nfs4", "vers=4.2"));
    WRITERS.add(new NfsWriter("nfs3", "vers=3,nolock"));
    awaitHealth();
  }

  @AfterAll
  static void remove() throws IOException {
    WRITERS.forEach(NfsWriter::close);
    VmLab.down();
  }

  @BeforeEach
  void requireIntactCluster() {
    assertFalse(damaged, "the cluster has not recovered from an earlier test");
  }

  @Test
  @Order(1)
  void switchoverLosesNoWrite() {
    assertLosesNoWrite(BOB, () -> switchOverTo(BOB));
  }

  /** The caches of alice's kernel, and its side of the clients' connections, are now outdated. */
  @Test
  @Order(2)
  void switchBackLosesNoWrite() {
    assertLosesNoWrite(ALICE, () -> switchOverTo(ALICE));
  }

  @Test
  @Order(3)
  void shutdownOfTheOwnerLosesNoWrite() {
    assertLosesNoWrite(
        BOB,
        () -> {
          run(ALICE, "systemd-run --no-block sh -c 'sleep 2; systemctl poweroff'");
          await("alice is off", () -> !VmLab.isPoweredOn(ALICE));
          awaitAddress(BOB, ADDRESS);
          awaitWrites();
          // This closes the ssh connection of its last boot.
          control("off", ALICE);
          control("on", ALICE);
          VmLab.awaitBoot(ALICE);
          String shutdown = run(ALICE, "journalctl -b -1 -t heartbeat");
          assertTrue(shutdown.contains("Heartbeat shutdown complete"), shutdown);
        });
  }

  @Test
  @Order(4)
  void powerCutOfTheOwnerLosesNoWrite() {
    // Its BMC finds it off already, and only powers it on.
    assertLosesNoWrite(ALICE, () -> control("off", BOB));
  }

  private static void switchOverTo(String host) {
    String formerOwner = peerOf(host);
    String boot = bootId(formerOwner);
    PlainCluster.move(ADDRESS, host);
    assertEquals(boot, bootId(formerOwner), "a stop has failed");
  }

  /** Injects the fault under load, and waits until both nodes are healthy. */
  private static void assertLosesNoWrite(String newOwner, Runnable fault) {
    damaged = true;
    awaitWrites();

    fault.run();

    awaitAddress(newOwner, ADDRESS);
    awaitWrites();
    awaitHealth();
    for (NfsWriter writer : WRITERS) {
      assertEquals(List.of(), writer.lostLines(newOwner), "lost writes of " + writer);
      VmLab.log(writer + " has lost none of " + writer.acknowledgedCount() + " writes");
    }
    assertEquals("No devices found", run(peerOf(newOwner), "dmsetup ls"), "volumes of the standby");
    assertEquals(List.of(), VmLab.fencedHosts(), "running nodes that were fenced");
    damaged = false;
  }

  private static void awaitWrites() {
    for (NfsWriter writer : WRITERS) {
      int goal = writer.acknowledgedCount() + WRITES_AROUND_A_FAULT;
      await(writer + " writes", () -> writer.acknowledgedCount() >= goal);
    }
  }
}
