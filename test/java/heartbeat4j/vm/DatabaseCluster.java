package heartbeat4j.vm;

import static heartbeat4j.vm.VmLab.ALICE;
import static heartbeat4j.vm.VmLab.HOSTS;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.copyToBoth;
import static heartbeat4j.vm.VmLab.follow;
import static heartbeat4j.vm.VmLab.onBoth;
import static heartbeat4j.vm.VmLab.peerOf;
import static heartbeat4j.vm.VmLab.run;
import static heartbeat4j.vm.VmLab.succeeds;

import heartbeat4j.live.lab.ManualPage;
import java.io.IOException;
import java.nio.file.Path;

/** Sets up and inspects the cluster of the manual's page "PostgreSQL on DRBD". */
final class DatabaseCluster {
  private static final Path PAGE = Path.of("src/site/markdown/postgresql-on-drbd.md");
  private static final Path RELEASE = Path.of("target/releases/8a47d4b.deb");

  /** That release has no Filesystem script, systemd units, fence agents or dopd. */
  private static final String RELEASE_SETUP =
      """
            apt purge heartbeat4j
            mv /etc/ha.d/ha.cf ha.cf
            # Its AOT training has no time limit, and takes many minutes under emulation.
            mkdir -p stubs /etc/ha.d/conf/OCF/Filesystem
            ln -sf /bin/true stubs/nice
            PATH=$PWD/stubs:$PATH dpkg -i 8a47d4b.deb
            grep -Ev 'dopd|group_name|monitor|fence|wait_for_all|watchdog|witness|100.1$' \\
                ha.cf >/etc/ha.d/ha.cf
            cd /etc/ha.d
            echo 'fence_command /etc/ha.d/fence' >>ha.cf
            echo 'alice drbddisk::r0 OCF::Filesystem::data 198.51.100.100/24/eth0 db' >haresources
            printf '%s\\n' device=/dev/drbd0 directory=/var/lib/postgresql fstype=ext4 \\
                >conf/OCF/Filesystem/data
            cat >fence <<'END'
            #!/bin/sh
            case $1 in alice) bmc=198.51.100.60 ;; bob) bmc=198.51.100.61 ;; esac
            exec fence_ipmilan -a $bmc -P -C 3 -l admin -p SECRET -o reboot
            END
            cat >resource.d/db <<'END'
            #!/bin/sh
            [ $1 = status ] || exec systemctl $1 postgresql@15-main
            systemctl -q is-active postgresql@15-main || { echo stopped; exit 3; }
            echo running
            END
            chmod +x fence resource.d/db
            """;

  /** Converts the existing cluster, because ha init cannot reach the {@link Witness} with ssh. */
  private static final String SELF_FENCING_SETUP =
      """
            sed -Ei '/^(fence_agent|wait_for_all|ucast eth1)/d' /etc/ha.d/ha.cf
            cat >>/etc/ha.d/ha.cf <<'END'
            witness carol
            ucast eth0 198.51.100.1
            %s
            END
            """;

  private DatabaseCluster() {}

  static void install() throws IOException {
    VmLab.up();
    Path built = GuestPackage.builtPackage();
    copyToBoth(built);
    ManualPage page = ManualPage.read(PAGE);
    GuestPackage.skipAotTraining(HOSTS);
    follow(page.section("Install"));
    GuestPackage.speedUpTheJvm(HOSTS, built);
    follow(page.section("Replicate the disk"));
    follow(page.section("Configure the cluster"));
    follow(page.section("Verify"));
    run(
        owner(),
        """
                cd /
                runuser -u postgres -- psql -c "CREATE USER writer PASSWORD 'writer'" \\
                    -c 'CREATE DATABASE ledger OWNER writer'
                """);
    awaitRedundancy();
  }

  /** Leaves both daemons stopped. */
  static void configureSelfFencing() throws IOException {
    stop();
    onBoth(SELF_FENCING_SETUP.formatted(ManualPage.read(PAGE).blocks("text self-fencing")));
  }

  /** Replaces the package and the configuration, keeps the data, leaves both daemons stopped. */
  static void installRelease() {
    stop();
    copyToBoth(RELEASE);
    onBoth(RELEASE_SETUP);
  }

  /** The standby first, so that the database does not move. */
  static void stop() {
    String owner = serves(ALICE) ? ALICE : peerOf(ALICE);
    run(peerOf(owner), "systemctl stop heartbeat");
    run(owner, "systemctl stop heartbeat");
  }

  static void start() {
    onBoth("systemctl start heartbeat");
    awaitOwner(ALICE);
  }

  static String owner() {
    return HOSTS.stream().filter(DatabaseCluster::serves).findFirst().orElseThrow();
  }

  static void awaitOwner(String host) {
    await("PostgreSQL runs on " + host, () -> serves(host));
  }

  private static boolean serves(String host) {
    return succeeds(host, "systemctl is-active postgresql@15-main");
  }

  /** Both disks are up to date, which rules out a split brain, and no daemon sees a problem. */
  static void awaitRedundancy() {
    for (String host : HOSTS) {
      String replicated = "grep 'cs:Connected .* ds:UpToDate/UpToDate' /proc/drbd";
      await("DRBD is in sync on " + host, () -> succeeds(host, replicated));
    }
    for (String host : HOSTS) {
      String healthy = "systemctl is-active heartbeat; ha status";
      await("ha status succeeds on " + host, () -> succeeds(host, healthy));
    }
  }
}
