package heartbeat4j.live.bench;

import heartbeat4j.live.balancer.BalancerLab;
import heartbeat4j.live.lab.LabHost;
import java.util.Optional;

/**
 * Runs ldirectord's health checks for comparison, on a kernel without IPVS. A stub of ipvsadm
 * records which real servers ldirectord has enabled.
 */
final class LdirectordRunner {
  /** The command that runs ldirectord; LDIRECTORD overrides it where it is not installed. */
  private static final String COMMAND =
      Optional.ofNullable(System.getenv("LDIRECTORD")).orElse("ldirectord");

  private static final String IPVSADM =
      """
      #!/bin/sh
      cd /etc/ha.d/rival || exit
      server=$(expr "$*" : '.*-r \\([^ ]*\\)')
      case $1 in
      -L)
          printf '\\n\\n\\n'
          [ ! -e service ] || echo 'TCP  198.51.100.100:80 wrr'
          [ "${3:-}" = --thresholds ] && end='0 0 0 0' || end='Masq 1 0 0'
          sed "s/.*/  -> & $end/" servers
          ;;
      -A) touch service ;;
      -a) echo "$server" >>servers ;;
      -d) sed -i "/^$server\\$/d" servers ;;
      esac
      """;

  private final LabHost host;

  private LdirectordRunner(LabHost host) {
    this.host = host;
  }

  static boolean isInstalled(LabHost host) {
    return host.run("sh", "-c", COMMAND + " --version").text().contains("ldirectord");
  }

  /** Starts ldirectord with a configuration that heartbeat4j accepts too. */
  static LdirectordRunner start(LabHost host, String services) {
    host.write("ha.d/rival/ldirectord.cf", BalancerLab.READABLE, services);
    host.write("ha.d/rival/ipvsadm", "rwxr-xr-x", IPVSADM);
    host.write("ha.d/rival/servers", BalancerLab.READABLE, "");
    // In debug mode, ldirectord uses the ipvsadm in its working directory.
    host.runInBackground(
        "rival",
        "sh",
        "-c",
        "cd /etc/ha.d/rival && echo $$ >pid && exec "
            + COMMAND
            + " -d /etc/ha.d/rival/ldirectord.cf start");
    return new LdirectordRunner(host);
  }

  boolean has(String server) {
    return host.read("ha.d/rival/servers").contains(server + "\n");
  }

  void end() {
    host.run("sh", "-c", "kill $(cat /etc/ha.d/rival/pid)").mustSucceed();
  }
}
