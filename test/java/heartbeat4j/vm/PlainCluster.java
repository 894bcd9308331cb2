package heartbeat4j.vm;

import static heartbeat4j.vm.VmLab.HOSTS;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.copyToBoth;
import static heartbeat4j.vm.VmLab.onBoth;
import static heartbeat4j.vm.VmLab.succeeds;

import heartbeat4j.live.lab.Shell;
import java.nio.file.Path;

/** A pair without resources, with timings that tolerate emulation, and the client dave. */
final class PlainCluster {
  /** The exit code of a command whose daemon does not respond. */
  private static final int NO_RESPONSE = 12;

  private static final String INSTALL =
      """
      dpkg -i heartbeat4j_*.deb
      systemctl disable --now postgresql postgresql@15-main
      (umask 077; printf 'auth 1\\n1 sha1 6b1f0c9d27e84a53b0d1c7f2a9e35846\\n' >/etc/ha.d/authkeys)
      """;

  private static final String CONFIGURE =
      """
      cat >/etc/ha.d/ha.cf <<'END'
      node alice bob
      ucast eth1 203.0.113.5
      ucast eth1 203.0.113.6
      keepalive 2
      deadtime 60
      initdead 400
      auto_failback off
      realtime off
      logfacility local0
      %s
      END
      chmod 600 /etc/ha.d/ha.cf
      """;

  private PlainCluster() {}

  /** Leaves both daemons stopped. */
  static void install(String moreDirectives) {
    VmLab.upWithClient();
    Path built = GuestPackage.builtPackage();
    copyToBoth(built);
    GuestPackage.skipAotTraining(HOSTS);
    onBoth(INSTALL);
    GuestPackage.speedUpTheJvm(HOSTS, built);
    onBoth(CONFIGURE.formatted(moreDirectives));
  }

  static boolean hasAddress(String host, String address) {
    return succeeds(host, "ip -o address show to " + address + " | grep -q .");
  }

  static void awaitAddress(String host, String address) {
    await(host + " has " + address, () -> hasAddress(host, address));
  }

  /** A busy emulated daemon can take longer to answer than the command waits. */
  static void move(String address, String target) {
    await(
        "the daemon accepts the move to " + target,
        () -> {
          Shell.Output output =
              VmLab.attempt(VmLab.peerOf(target), "ha move " + address + " " + target);
          if (output.exit() == NO_RESPONSE) {
            return false;
          }
          output.mustSucceed();
          return true;
        });
    awaitAddress(target, address);
  }

  static void awaitHealth() {
    for (String host : HOSTS) {
      String healthy = "systemctl is-active heartbeat; ha status";
      await("ha status succeeds on " + host, () -> succeeds(host, healthy));
    }
  }
}
