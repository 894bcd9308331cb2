package heartbeat4j.vm;

import static heartbeat4j.vm.DatabaseCluster.awaitRedundancy;
import static heartbeat4j.vm.VmLab.ALICE;
import static heartbeat4j.vm.VmLab.BOB;
import static heartbeat4j.vm.VmLab.DAVE;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.control;
import static heartbeat4j.vm.VmLab.onBoth;
import static heartbeat4j.vm.VmLab.run;
import static heartbeat4j.vm.VmLab.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * DRBD in a pair without a fence device or dopd. It replicates over eth0, and the heartbeats use
 * eth1. The tests share one cluster and run in order.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class DrbdIT {
  private static final String NODE_SETUP =
      """
      cat >/etc/drbd.d/r0.res <<'END'
      resource r0 {
          device /dev/drbd0;
          disk /dev/vdb;
          meta-disk internal;
          net { protocol C; ping-timeout 50; }
          disk { c-min-rate 20M; }
          on alice { address 198.51.100.5:7788; }
          on bob   { address 198.51.100.6:7788; }
      }
      END
      sed -i 's/usage-count yes/usage-count no/' /etc/drbd.d/global_common.conf
      echo alice drbddisk::r0 Filesystem::/dev/drbd0::/mnt::ext4 >/etc/ha.d/haresources
      drbdadm create-md r0
      systemctl enable --now drbd
      """;

  private static final String FORMAT =
      """
      drbdadm wait-connect r0
      drbdadm new-current-uuid --clear-bitmap r0/0
      drbdadm primary r0
      mkfs.ext4 -q /dev/drbd0
      drbdadm secondary r0
      """;

  @BeforeAll
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  static void install() {
    PlainCluster.install("");
    control("off", DAVE);
    onBoth(NODE_SETUP);
    run(ALICE, FORMAT);
    onBoth("systemctl enable --now heartbeat; sync");
    awaitMount(ALICE);
    awaitRedundancy();
  }

  @AfterAll
  static void remove() throws IOException {
    VmLab.down();
  }

  @Test
  @Order(1)
  void silenceDoesNotPromoteTheSecondary() {
    control("link", BOB, "eth1", "down");
    control("link", BOB, "eth0", "down");

    awaitStatus(BOB, "may still write to the storage");
    assertEquals("Secondary/Unknown", run(BOB, "drbdadm role r0"));
    assertEquals("Primary/Unknown", run(ALICE, "drbdadm role r0"));

    control("link", BOB, "eth0", "up");
    control("link", BOB, "eth1", "up");
    awaitRedundancy();
  }

  @Test
  @Order(2)
  void cleanShutdownOfThePrimaryLeavesTheSecondaryUpToDate() {
    run(ALICE, "systemctl stop heartbeat drbd");

    awaitMount(BOB);

    run(ALICE, "systemctl start drbd heartbeat");
    awaitRedundancy();
  }

  @Test
  @Order(3)
  void powerCutOfThePrimaryFailsOverWithItsWrites() {
    run(BOB, "echo replicated >/mnt/file; sync");
    control("off", BOB);

    awaitStatus(ALICE, "may still write to the storage");
    run(ALICE, "ha fence-confirm " + BOB);
    awaitMount(ALICE);
    assertEquals("replicated", run(ALICE, "cat /mnt/file"));

    control("on", BOB);
    awaitRedundancy();
  }

  @Test
  @Order(4)
  void secondaryThatHasMissedWritesIsPromotedOnlyOnRequest() {
    String starts = "dmesg | grep -c 'role( Secondary -> Primary'";
    String promotions = run(ALICE, starts);
    run(ALICE, "echo received >/mnt/file; sync");
    control("link", BOB, "eth0", "down");
    run(ALICE, "echo lost >/mnt/file; sync");

    await("bob has outdated its disk", () -> succeeds(BOB, "grep ds:Outdated/ /proc/drbd"));
    awaitStatus(ALICE, "UpToDate/DUnknown");
    assertFalse(succeeds(ALICE, "ha move --wait drbddisk::r0 bob"));
    assertEquals(promotions, run(ALICE, "mountpoint -q /mnt; " + starts));

    control("off", ALICE);
    // The status does not ask for this, because bob could not take over anyway.
    await("bob accepts that alice is off", () -> succeeds(BOB, "ha fence-confirm " + ALICE));
    awaitStatus(BOB, "drbdadm primary --force r0");
    assertEquals("Secondary/Unknown", run(BOB, "drbdadm role r0"));

    run(BOB, "drbdadm primary --force r0");
    awaitMount(BOB);
    assertEquals("received", run(BOB, "cat /mnt/file"));
  }

  private static void awaitStatus(String host, String text) {
    String command = "ha status | tr -s ' \\n' ' ' | grep -F '%s'".formatted(text);
    await("the status of %s says: %s".formatted(host, text), () -> succeeds(host, command));
  }

  private static void awaitMount(String host) {
    await(host + " has mounted the disk", () -> succeeds(host, "mountpoint -q /mnt"));
  }
}
