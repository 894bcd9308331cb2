package heartbeat4j.live.packaging;

import static heartbeat4j.live.replication.DatabaseLab.sh;

import heartbeat4j.live.failover.ThreeNodesIT;
import heartbeat4j.live.faults.DiskCluster;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabSsh;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.MockWatchdog;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.PowerSwitch;
import heartbeat4j.live.replication.DatabaseLab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Lets a release write its files in a lab, and saves them as fixtures. Each method is a scenario,
 * and gives its name to a directory. No test run includes this class; the README of
 * test/resources/stored-data has the command.
 */
@LabTest
class StoredDataWriter {
  private static final String STATE = "/var/lib/heartbeat";
  private static final String RUN = "/run/heartbeat";

  /** A busy machine may take long to start a daemon. */
  private static final String LONG_TIMEOUTS = "initdead 120\ndeadtime 10";

  private static final String GROUPS =
      """
      primary 198.51.100.100/24/eth0 Svc::p
      primary Svc::q Svc::r
      secondary Svc::s
      """;

  /** Copies those of the named files that the release has written. */
  private static final String COPY =
      """
      mkdir -p %1$s
      cd %2$s
      for file in %3$s; do [ ! -e "$file" ] || cp -R --parents "$file" %1$s; done
      """;

  private Path target;

  @BeforeEach
  void chooseTarget(TestInfo scenario) {
    String release = Objects.requireNonNull(System.getProperty("fixtures"), "set -Dfixtures=NAME");
    target =
        Path.of("test/resources/stored-data", release)
            .resolve(scenario.getTestMethod().orElseThrow().getName())
            .toAbsolutePath();
  }

  @Test
  void node() {
    try (Cluster cluster = startPair()) {
      save(cluster.primary, STATE, "hb_uuid hb_generation");
      save(cluster.primary, RUN, "groups");
    }
  }

  @Test
  void settings() {
    try (Cluster cluster = startPair()) {
      LabHost host = cluster.primary;
      sh(host, "ha disable Svc::q --wait");
      sh(host, "ha standby secondary --wait");
      sh(host, "ha maintenance Svc::p --for 2h --wait");
      await(cluster.lab, host, "grep -q maintenance " + STATE + "/admin_state");
      await(cluster.lab, host, "grep -q 'ha maintenance' " + STATE + "/history");
      save(host, STATE, "admin_state admin_details history");
    }
  }

  /** The restart of beta makes alpha promise a longer wait to beta than to gamma. */
  @Test
  void members() {
    String members = "node alpha beta\nwitness gamma\ndeadtime 10\n" + MockWatchdog.LINES;
    try (Lab lab = ThreeNodesIT.build(members, "on", "alpha Svc::a\nbeta Svc::b\n");
        var _ = MockWatchdog.install(lab, lab.host("alpha"), LabHost::powerCut);
        var _ = MockWatchdog.install(lab, lab.host("beta"), LabHost::powerCut)) {
      lab.hosts().forEach(LabHost::startDaemon);
      ThreeNodesIT.awaitOwner(lab, "a", "alpha");
      ThreeNodesIT.awaitOwner(lab, "b", "beta");
      sh(lab.host("beta"), "ha restart --stop --within 90");
      save(lab.host("alpha"), STATE, "members peer_profiles takeover_wait peer_waits");
    }
  }

  /** A node with a fence device also stores the generations and the vote requests of its peers. */
  @Test
  void fencing() {
    String directives = LONG_TIMEOUTS + "\nauto_failback on\n" + PowerSwitch.LINE;
    try (DiskCluster cluster = new DiskCluster(3, directives, "bob Svc::b\n")) {
      LabHost alice = cluster.lab.host("alice");
      cluster.lab.hosts().forEach(LabHost::startDaemon);
      ThreeNodesIT.awaitOwner(cluster.lab, "b", "bob");
      await(cluster.lab, alice, "ha status");
      save(alice, STATE, "members peer_generations peer_profiles peer_requests");
    }
  }

  /** The state has a dead peer, a manual move and a notified role. */
  @Test
  void restart() {
    String directives =
        "%s\n%s\nauto_failback on\nnotify /bin/true".formatted(LONG_TIMEOUTS, PowerSwitch.LINE);
    try (DiskCluster cluster = new DiskCluster(3, directives, "bob Svc::b\n")) {
      LabHost alice = cluster.lab.host("alice");
      cluster.lab.hosts().forEach(LabHost::startDaemon);
      ThreeNodesIT.awaitOwner(cluster.lab, "b", "bob");
      await(cluster.lab, alice, "ha status");
      sh(alice, "ha move Svc::b alice");
      ThreeNodesIT.awaitOwner(cluster.lab, "b", "alice");
      cluster.lab.host("carol").kill();
      await(cluster.lab, alice, "cl_status nodestatus carol | grep -q dead");
      await(cluster.lab, alice, "ha restart --stop --within 90");
      save(alice, RUN, "restart_state");
    }
  }

  /** The files are those of the node that receives the change. */
  @Test
  void apply() throws IOException {
    try (Cluster cluster = startPair()) {
      LabSsh.install(cluster.lab);
      sh(cluster.primary, "echo script_timeout 10m >>/etc/ha.d/ha.cf; ha apply --yes");
      save(cluster.secondary, STATE, "config/applied config/backup config/loaded");
    }
  }

  @Test
  void missed() throws IOException {
    try (Lab lab =
        ThreeNodesIT.build("node alpha beta gamma\ndeadtime 10", "on", "alpha Svc::a\n")) {
      LabHost alpha = lab.host("alpha");
      LabHost gamma = lab.host("gamma");
      LabSsh.install(lab);
      lab.hosts().forEach(LabHost::startDaemon);
      await(lab, alpha, "ha status");
      sh(gamma, "heartbeat -k");
      gamma.powerCut();
      sh(alpha, "echo beta Svc::b >>/etc/ha.d/haresources; ha apply --yes --skip-offline");
      gamma.powerOn();
      gamma.startDaemon();
      await(lab, gamma, "test -s " + STATE + "/newer_change");
      save(gamma, STATE, "newer_change");
    }
  }

  @Test
  void balancer() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, "initdead 6")) {
      LabHost host = cluster.primary;
      host.write(
          "ha.d/haresources",
          "rw-r--r--",
          "primary 198.51.100.100/24/eth0 director::ldirectord.cf\n");
      host.write(
          "ha.d/ldirectord.cf",
          "rw-r--r--",
          """
          virtual = 198.51.100.100:80
              real = 198.51.100.21:80 masq
              real = 198.51.100.22:80 masq
              real = 198.51.100.23:80 masq 3
              checktype = on
              scheduler = wrr
          """);
      sh(host, "echo 0 >/proc/sys/net/ipv4/ip_forward");
      host.startDaemon();
      cluster.awaitAll(host);
      sh(host, "ha director drain 198.51.100.23; ha director ready 198.51.100.23");
      sh(host, "ha director drain 198.51.100.21 --for 1h; ha director weight 198.51.100.22 7");
      await(cluster.lab, host, "test $(wc -l <" + STATE + "/director.orders) = 3");
      save(host, STATE, "director.*");
      save(host, RUN, "director.*");
    }
  }

  /** The kernel stores the backup of a route, so the fixture has its netlink message. */
  @Test
  void routes() {
    try (Cluster cluster = startPair()) {
      LabHost host = cluster.primary;
      String route = "ip route replace default via " + Lab.ROUTER + " dev eth0";
      sh(host, route + " src " + host.address());
      sh(host, route + " src " + Cluster.FLOATING);
      await(cluster.lab, host, "ip route show table default | grep -q via");
      sh(host, "ip route save table default >/run/table-default");
      save(host, "/run", "table-default");
    }
  }

  @Test
  void mount() {
    try (Lab lab = Lab.withOwnDisks("alice", "bob")) {
      LabHost alice = lab.host("alice");
      alice.writeHaCf(
          "logfile /var/log/ha-log\nbcast eth0\ndeadtime 3\ninitdead 6\nnode alice bob\n");
      alice.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 not-a-secret\n");
      alice.write(
          "ha.d/haresources", "rw-r--r--", "alice Filesystem::/dev/shm/disk::/run/data::ext4\n");
      alice.startDaemon();
      lab.await("the disk is mounted", () -> alice.rscStatus().equals("all"));
      save(alice, RUN, "mounts");
    }
  }

  /** After a switchover, bob is the primary and alice its replica. */
  @Test
  void database() {
    try (DatabaseLab cluster = DatabaseLab.replicated(DatabaseLab.Carol.WITNESS)) {
      sh(cluster.alice, "ha move --wait " + DatabaseLab.VIP + " bob");
      cluster.awaitOk();
      Path scenario = target;
      for (LabHost host : cluster.dataNodes()) {
        target = scenario.resolve(host.name());
        save(host, STATE, "replication-*");
        save(
            host,
            DatabaseLab.CONFIG_DIRECTORY,
            "conf.d/* heartbeat.identity heartbeat.pgpass pg_hba.conf");
        save(host, DatabaseLab.DATA_DIRECTORY, "pgsql_tmp.heartbeat");
      }
    }
  }

  /** The log of alice is on a volume of its own. */
  @Test
  void volume() {
    try (DatabaseLab cluster = DatabaseLab.withPackages(DatabaseLab.Carol.WITNESS)) {
      String volume = "/var/lib/postgresql/wal";
      cluster.dataNodes().forEach(host -> sh(host, "install -d -o postgres " + volume));
      sh(
          cluster.alice,
          "systemctl stop %1$s; mv %2$s %3$s/main; ln -s %3$s/main %2$s; systemctl start %1$s"
              .formatted(DatabaseLab.UNIT, DatabaseLab.DATA_DIRECTORY + "/pg_wal", volume));
      cluster.createCluster();
      sh(cluster.alice, "ha replica init " + DatabaseLab.DATABASE + " --yes");
      save(cluster.bob, DatabaseLab.CONFIG_DIRECTORY, "heartbeat.waldir");
    }
  }

  private static Cluster startPair() {
    Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "on", 1, LONG_TIMEOUTS);
    cluster.lab.hosts().forEach(host -> host.write("ha.d/haresources", "rw-r--r--", GROUPS));
    return cluster.startAndAwaitGroups();
  }

  private static void await(Lab lab, LabHost host, String command) {
    lab.await(command + " succeeds", () -> host.run("sh", "-c", command).exit() == 0);
  }

  private void save(LabHost host, String directory, String patterns) {
    sh(host, COPY.formatted(target, directory, patterns));
  }
}
