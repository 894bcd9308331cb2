package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Fault;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stalled or killed owner loses its virtual IP before the peer acquires it. */
@LabTest
class LeaseIT {
  private static final String CIDR = Cluster.FLOATING + "/24";

  private Cluster cluster;

  @BeforeEach
  void start() {
    cluster = Cluster.running(Pair.BOTH_HEARTBEAT4J, "off");
  }

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Tag("long")
  void aShortStallKeepsTheAddressAndOneLongerThanDeadtimeLosesIt() {
    theAddressHasALifetimeAndStatusShowsIt();
    aRemovedAddressIsRestored();
    try (ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
      stall(watch, Fault.STALL, cluster.primary, 1, cluster.primary);
      stall(watch, Fault.STALL, cluster.primary, 5, cluster.secondary);
    }
    theLeaseIsLongerUntilNtpdHasBoundANewAddress(cluster.secondary);
  }

  @Test
  @Tag("long")
  void anOwnerThatStallsForTenDeadtimesNeverSharesItsAddress() {
    anAddressThatIsAddedOnTheStandbyIsReported();
    try (ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
      stall(watch, Fault.STALL, cluster.primary, 30, cluster.secondary);
    }
  }

  @Test
  void aKilledOrFrozenOwnerNeverSharesItsAddress() {
    try (ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
      aKilledOwnersAddressExpiresBeforeTheTakeover(watch);

      // A new daemon has no local health penalty that would extend its deadtime.
      cluster.primary.startDaemon();
      cluster.awaitRscStatus("none", "all");
      cluster.awaitOwner("p", cluster.secondary);
      stall(watch, Fault.FREEZE, cluster.secondary, 5, cluster.primary);
    }
  }

  /** The two sockets stand in for ntpd. */
  private void theLeaseIsLongerUntilNtpdHasBoundANewAddress(LabHost owner) {
    String added = "203.0.113.5";
    try (DatagramSocket _ = bindNtpPort(owner, "127.0.0.1")) {
      owner.run("ip", "addr", "add", added + "/32", "dev", "eth0").mustSucceed();
      cluster.lab.await("the lease is longer", () -> hasLifetime(owner, "([89]|1[0-2])"));
      try (DatagramSocket _ = bindNtpPort(owner, added)) {
        cluster.lab.await("the lease is short again", () -> hasLifetime(owner, "[1-3]"));
      }
    }
  }

  private static DatagramSocket bindNtpPort(LabHost host, String address) {
    return host.inNetwork(() -> new DatagramSocket(new InetSocketAddress(address, 123)));
  }

  private static boolean hasLifetime(LabHost host, String seconds) {
    String shown = host.run("ip", "-o", "addr", "show", "to", Cluster.FLOATING).text();
    return shown.matches("(?s).*valid_lft " + seconds + "sec.*");
  }

  private void theAddressHasALifetimeAndStatusShowsIt() {
    String shown = cluster.primary.run("ip", "-o", "addr", "show", "dev", "eth0").text();
    assertTrue(shown.matches("(?s).*" + CIDR + ".*valid_lft [1-3]sec.*"), shown);
    cluster.lab.await("status shows the lease", () -> status().contains("0.0 s at most"));
  }

  private void aRemovedAddressIsRestored() {
    for (int i = 0; i < 3; i++) {
      cluster.primary.run("ip", "addr", "del", CIDR, "dev", "eth0").mustSucceed();
      cluster.lab.await("the address is back", () -> cluster.primary.holds(Cluster.FLOATING));
    }

    cluster.primary.awaitLog("another program removed it from eth0");
    cluster.lab.await("status counts the repairs", () -> status().contains("3x"));
    cluster.awaitOwner("p", cluster.primary);
  }

  private String status() {
    return cluster.primary.command("ha", "status", "--verbose").text();
  }

  private void anAddressThatIsAddedOnTheStandbyIsReported() {
    cluster.secondary.run("ip", "addr", "add", CIDR, "dev", "eth0").mustSucceed();

    cluster.lab.await(
        "the log names the remedy",
        () -> cluster.secondary.log("ha-log").contains("ip addr del " + CIDR));
    cluster.secondary.run("ip", "addr", "del", CIDR, "dev", "eth0").mustSucceed();
  }

  private void aKilledOwnersAddressExpiresBeforeTheTakeover(ArpWatch watch) {
    watch.awaitOwners("primary");

    cluster.primary.kill();

    watch.awaitOwners("secondary");
    watch.assertNeverOnTwoHosts();
  }

  private void stall(ArpWatch watch, Fault fault, LabHost owner, int seconds, LabHost nextOwner) {
    watch.awaitOwners(owner.name());

    fault.inject(owner);
    owner.run("sleep", "" + seconds);
    fault.repair(owner);

    cluster.awaitOwner("p", nextOwner);
    watch.awaitOwners(nextOwner.name());
    watch.assertNeverOnTwoHosts();
  }
}
