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
import heartbeat4j.live.lab.PreviousRelease;
import java.io.IOException;
import java.nio.file.Path;

/** Sets up and inspects the cluster of the manual's page "PostgreSQL on DRBD". */
final class DatabaseCluster {
  private static final Path PAGE = Path.of("src/site/markdown/postgresql-on-drbd.md");

  /**
   * The release does not know the directive {@code exclusive}, which {@code ha init} has written.
   * The stub skips the AOT training, and the caches of this build, which do not fit the release.
   */
  private static final String RELEASE_SETUP =
      """
      sed -i /^exclusive/d /etc/ha.d/ha.cf
      mkdir -p stubs
      ln -sf /bin/true stubs/nice
      rm -f /usr/lib/heartbeat4j/lib/*.aot*
      PATH=$PWD/stubs:$PATH dpkg -i %s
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

  /** Downgrades the package, keeps the configuration and the data, and leaves no daemon running. */
  static void installRelease() {
    stop();
    copyToBoth(PreviousRelease.DEBIAN_PACKAGE);
    onBoth(RELEASE_SETUP.formatted(PreviousRelease.DEBIAN_PACKAGE.getFileName()));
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
