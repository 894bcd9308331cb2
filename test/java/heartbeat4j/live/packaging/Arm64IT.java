package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A pair of an amd64 host, alice, and an emulated arm64 guest, bob. The configuration makes the
 * guest use many native calls, and the test asks its kernel for their effects.
 */
@LabTest
@Tag("release")
@Isolated("the emulated guest needs a CPU for itself")
class Arm64IT {
  private static final String IPV4 = Cluster.FLOATING;
  private static final String IPV6 = "2001:db8:0:0:0:0:0:100";
  private static final String MULTICAST_GROUP = "239.192.0.42";
  private static final String CABLE = "/run/cable";

  /** Under emulation, the first run of a code path can stall the daemon for many seconds. */
  private static final String HA_CF =
      """
      node alice bob
      ucast eth0 198.51.100.5
      ucast eth0 198.51.100.6
      mcast eth0 %s 695 1 0
      baud 115200
      serial %s
      ping %s
      keepalive 2
      deadtime 60
      initdead 1200
      auto_failback off
      logfacility local0
      logfile /var/log/ha-log
      """
          .formatted(MULTICAST_GROUP, CABLE, Lab.ROUTER);

  private static final String HARESOURCES =
      "alice %s/24/eth0 IPv6addr::%s/64/eth0 Svc::p\n".formatted(IPV4, IPV6);

  /** Only the runtime of the package depends on the architecture; the guest has Debian's JRE. */
  private static final String PACK_FILES =
      """
      cd "$0"
      dpkg-deb -x "$1" guest
      rm -r guest/usr/lib/heartbeat4j/runtime
      cd alice/ha.d
      cp -p --parents ha.cf haresources authkeys resource.d/Svc "$0/guest/etc/ha.d"
      tar -C "$0/guest" -cf "$0/guest.tar" .
      """;

  private static final String INSTALL =
      """
      tar -C / -x --keep-directory-symlink --no-overwrite-dir
      echo watchdog /dev/watchdog >>/etc/ha.d/ha.cf
      echo HEARTBEAT_LAZY_JIT=1 >/etc/default/heartbeat
      ln -s %s %s
      ip address add 2001:db8::6/64 dev eth0 nodad
      """
          .formatted(Arm64Guest.SERIAL_DEVICE, CABLE);

  private Lab lab;
  private LabHost alice;
  private Arm64Guest bob;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void eachArchitectureTakesOverFromTheOther() throws IOException {
    Path built = PackageIT.builtPackage();
    try (Lab created = Lab.up(Pair.BOTH_HEARTBEAT4J, 1, "alice", "bob")) {
      lab = created;
      alice = lab.host("alice");
      bob = Arm64Guest.boot(lab);
      install(built);
      startAlice();
      // The unit has Type=notify, so this also tests sd_notify.
      bob.run("systemctl start heartbeat");
      awaitPair();
      awaitGroupOnAlice();
      assertNativeCallsTookEffect();

      alice.powerCut();
      awaitGroupOnBob();

      alice.powerOn();
      startAlice();
      awaitPair();
      move("alice");
      awaitGroupOnAlice();
      assertFalse(bob.succeeds("test -e /run/svc-p"));
      assertEquals("", addressOnBob(IPV4) + addressOnBob(IPV6));

      move("bob");
      awaitGroupOnBob();
      assertFalse(alice.serves("p") || alice.holds(IPV4) || alice.holds(IPV6));

      bob.powerCut();
      awaitGroupOnAlice();
    }
  }

  private void install(Path built) {
    alice.write("ha.d/ha.cf", "rw-r--r--", HA_CF);
    alice.write("ha.d/haresources", "rw-r--r--", HARESOURCES);
    alice.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha256 not-a-secret\n");
    alice.write("ha.d/resource.d/Svc", "rwxr-xr-x", Cluster.serviceScript());
    Shell.run(List.of("sh", "-ec", PACK_FILES, lab.directory().toString(), built.toString()))
        .mustSucceed();
    bob.attempt(INSTALL, lab.directory().resolve("guest.tar")).mustSucceed();
    lab.client()
        .run("ip", "address", "add", "2001:db8::fe/64", "dev", "br0", "nodad")
        .mustSucceed();
  }

  private void startAlice() {
    alice.addIpv6();
    alice.run("ln", "-s", bob.serialCable(), CABLE).mustSucceed();
    alice.startDaemon();
  }

  private void awaitPair() {
    bob.await("alice sees bob", () -> alice.statusOf(lab.host("bob")).equals("active"));
    awaitOnBob("cl_status nodestatus alice", "active");
  }

  /** Repeats the command, because a stalled daemon may not answer within the client's 5 s. */
  private void awaitOnBob(String command, String output) {
    bob.await(command + " prints " + output, () -> bob.attempt(command).line().equals(output));
  }

  private void assertNativeCallsTookEffect() {
    assertEquals("aarch64", bob.run("uname -m"));
    awaitOnBob("cl_status nodestatus " + Lab.ROUTER, "ping");
    awaitOnBob("cl_status hblinkstatus alice eth0", "up");
    awaitOnBob("cl_status hblinkstatus alice " + CABLE, "up");
    assertOnBob("stty -F " + CABLE, "\\bignbrk\\b");
    assertOnBob("ss -Huan", "0\\.0\\.0\\.0%eth0:694");
    assertOnBob("ip maddress show eth0", Pattern.quote(MULTICAST_GROUP));
    assertOnBob("journalctl -t heartbeat SYSLOG_FACILITY=16", "Link alice:eth0 up");
    // The driver's default is 60 s; the daemon asks for less than deadtime minus keepalive.
    assertEquals("active\n57", bob.run("cd /sys/class/watchdog/watchdog0; cat state timeout"));

    String pid = bob.run("systemctl show --value -p MainPID heartbeat");
    assertOnBob("ps -L -o class=,comm= -p " + pid, "RR +addresses");
    assertOnBob("cat /proc/" + pid + "/status", "VmLck:\\s+[1-9]");
  }

  private void assertOnBob(String command, String pattern) {
    String output = bob.run(command);
    assertTrue(Pattern.compile(pattern).matcher(output).find(), command + ":\n" + output);
  }

  /** Repeats the command, which is refused while the nodes still negotiate. */
  private void move(String node) {
    bob.await("ha move to " + node, () -> alice.command("ha", "move", IPV4, node).exit() == 0);
  }

  private void awaitGroupOnAlice() {
    bob.await("the group runs on alice", () -> alice.serves("p"));
    awaitClientReaches(alice);
  }

  private void awaitGroupOnBob() {
    bob.await("the group runs on bob", () -> bob.succeeds("test -e /run/svc-p"));
    for (String address : List.of(IPV4, IPV6)) {
      // The client has been silent since it reached alice, so it has not asked by itself.
      lab.await(
          "bob announces " + address,
          () ->
              lab.client()
                  .run("ip", "neighbour", "show", address)
                  .text()
                  .contains(Arm64Guest.MAC_ADDRESS));
      String lease = addressOnBob(address);
      assertTrue(lease.matches(".* valid_lft \\d+sec .*"), lease);
    }
    awaitClientReaches(lab.host("bob"));
  }

  private String addressOnBob(String address) {
    return bob.run("ip -o address show to " + address);
  }

  /** The time-to-live of an IPv4 reply is 64 plus the host's number; see hosts.sh. */
  private void awaitClientReaches(LabHost owner) {
    String timeToLive = "ttl=" + (65 + lab.hosts().indexOf(owner));
    lab.await("the client reaches " + IPV4, () -> ping(IPV4).text().contains(timeToLive));
    lab.await("the client reaches " + IPV6, () -> ping(IPV6).exit() == 0);
  }

  private Shell.Output ping(String address) {
    return lab.client().run("ping", "-n", "-c", "1", "-W", "5", address);
  }
}
