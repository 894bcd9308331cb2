package heartbeat4j.vm;

import static heartbeat4j.vm.VmLab.ALICE;
import static heartbeat4j.vm.VmLab.DAVE;
import static heartbeat4j.vm.VmLab.GUESTS;
import static heartbeat4j.vm.VmLab.HOSTS;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.control;
import static heartbeat4j.vm.VmLab.onEach;
import static heartbeat4j.vm.VmLab.run;
import static heartbeat4j.vm.VmLab.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** PostgreSQL, replicated between alice and bob with the witness dave, and their power supply. */
final class ReplicatedCluster {
  static final String VIP = "198.51.100.100";
  static final Duration INITDEAD = Duration.ofSeconds(45);

  /**
   * Cutting the power discards the guest's page cache, but not what its kernel has already written
   * to the disk. Without periodic writeback, data stays in that cache until a program flushes it.
   */
  private static final String INSTALL =
      """
      dpkg -i heartbeat4j_*.deb
      echo '198.51.100.9 dave' >>/etc/hosts
      echo 'vm.dirty_writeback_centisecs = 0' >/etc/sysctl.d/no-writeback.conf
      sysctl -p /etc/sysctl.d/no-writeback.conf
      echo flushed >power-probe
      """;

  private static final String CREATE_DATABASE =
      """
      cd /
      echo 'host ledger writer 198.51.100.0/24 scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf
      runuser -u postgres -- psql -c "CREATE USER writer PASSWORD 'writer'" \\
          -c 'CREATE DATABASE ledger OWNER writer'
      """;

  /**
   * The default timing is too short for emulation, so the daemons start only after this edit. The
   * group's monitor replaces that of {@code ha replica init}, which would restart a slow primary.
   */
  private static final String CREATE_CLUSTER =
      """
      ha init alice bob --witness dave --vip %1$s --output /etc/ha.d
      sed -i -e 's/^keepalive .*/keepalive 1/' -e 's/^deadtime .*/deadtime 30/' \\
          -e 's/^initdead .*/initdead %2$d/' /etc/ha.d/ha.cf
      echo 'monitor %1$s/24/eth0 interval=2s timeout=30s' >>/etc/ha.d/ha.cf
      ha apply --yes
      """
          .formatted(VIP, INITDEAD.toSeconds());

  /** Saves the logs, and overwrites the probe in place without flushing it. */
  private static final String BEFORE_POWER_CUT =
      """
      journalctl --sync
      sync /var/log/postgresql/*.log
      echo pending 1<>power-probe
      """;

  private ReplicatedCluster() {}

  /** Nothing is flushed after {@code ha replica init}, which must do that itself. */
  static void install() {
    VmLab.upWithClient();
    Path built = GuestPackage.builtPackage();
    VmLab.copyTo(GUESTS, built);
    run(DAVE, "systemctl mask --now postgresql postgresql@15-main");
    GuestPackage.skipAotTraining(GUESTS);
    onEach(GUESTS, INSTALL);
    GuestPackage.speedUpTheJvm(GUESTS, built);
    run(ALICE, CREATE_DATABASE);
    VmLab.log(run(ALICE, CREATE_CLUSTER));
    onEach(GUESTS, "systemctl enable --now heartbeat; sync");
    awaitOk();
    VmLab.log(run(ALICE, "ha replica init postgresql::15/main --yes"));
    awaitOk();
  }

  static void cutPower(List<String> hosts) {
    prepareForPowerCut(hosts);
    VmLab.powerOff(hosts);
  }

  static void prepareForPowerCut(List<String> hosts) {
    onEach(hosts, BEFORE_POWER_CUT);
  }

  /** Waits for the daemons, and verifies that each host has lost a write that was not flushed. */
  static void boot(List<String> hosts) {
    hosts.forEach(host -> control("on", host));
    for (String host : hosts) {
      await("heartbeat runs on " + host, () -> succeeds(host, "systemctl is-active heartbeat"));
      assertEquals("flushed", run(host, "cat power-probe"), "the probe on " + host);
    }
  }

  static String primary() {
    return HOSTS.stream().filter(it -> PlainCluster.hasAddress(it, VIP)).findFirst().orElseThrow();
  }

  /** Runs statements as the superuser on the host's own server. */
  static String sql(String host, String statements) {
    return run(host, "cd /; runuser -u postgres -- psql -XqAtc \"" + statements + "\"");
  }

  /** Waits until every member reports OK, so that a failover would lose nothing. */
  static void awaitOk() {
    for (String host : GUESTS) {
      await("ha status succeeds on " + host, () -> succeeds(host, "ha status"));
    }
  }
}
