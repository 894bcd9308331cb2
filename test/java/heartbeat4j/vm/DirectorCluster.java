package heartbeat4j.vm;

import static heartbeat4j.vm.VmLab.ALICE;
import static heartbeat4j.vm.VmLab.HOSTS;
import static heartbeat4j.vm.VmLab.attempt;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.control;
import static heartbeat4j.vm.VmLab.copyToBoth;
import static heartbeat4j.vm.VmLab.onBoth;
import static heartbeat4j.vm.VmLab.run;
import static heartbeat4j.vm.VmLab.succeeds;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sets up and inspects a pair of directors with the real servers w1 and w2. */
final class DirectorCluster {
  /** The virtual IP of masq services. */
  static final String NAT = "198.51.100.100";

  /** The virtual IPs of gate and ipip services, which the real servers have on lo. */
  static final String DIRECT = "198.51.100.101";

  static final String DIRECT6 = "2001:db8::101";

  private static final String GLOBALS = "autoreload=yes\ncheckinterval=2\nchecktimeout=20\n";

  private static final String SETUP =
      """
      dpkg -i heartbeat4j_*.deb
      systemctl disable --now postgresql postgresql@15-main
      ip route add 192.0.2.0/24 via 198.51.100.1
      case $(hostname) in alice) n=5 ;; bob) n=6 ;; esac
      ip address add 2001:db8::$n/64 dev eth0 nodad
      systemd-run -q python3 ~/traffic.py serve $(hostname) ~
      cd /etc/ha.d
      printf '%s\\n' 'node alice bob' 'ucast eth1 203.0.113.5' 'ucast eth1 203.0.113.6' \\
          'keepalive 1' 'deadtime 30' 'initdead 240' 'auto_failback off' \\
          'realtime off' 'logfacility local0' >ha.cf
      echo alice 198.51.100.100/24/eth0 198.51.100.101/24/eth0 203.0.113.100/25/eth1 \\
          IPv6addr::2001:db8:0:0:0:0:0:101/64/eth0 director::ldirectord.cf >haresources
      (umask 077; printf 'auth 1\\n1 sha1 6b1f0c9d27e84a53b0d1c7f2a9e35846\\n' >authkeys)
      """;

  private static final String DIRECT_SERVER =
      """
      sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
      ip address add 198.51.100.101/32 dev lo
      ip address add 2001:db8::101/128 dev lo
      ip rule add from 198.51.100.101 table 7
      ip route add default via 198.51.100.1 table 7
      """;

  private DirectorCluster() {}

  static void install(String file, int servers) {
    VmLab.up();
    control("farm");
    for (String server : List.of("w1", "w2")) {
      run("client", "test/lab/vm.sh in %s sh -e <<'END'\n%sEND".formatted(server, DIRECT_SERVER));
    }
    Path built = GuestPackage.builtPackage();
    copyToBoth(built);
    GuestPackage.skipAotTraining(HOSTS);
    copyToBoth(Path.of(Traffic.SCRIPT));
    onBoth(SETUP);
    GuestPackage.speedUpTheJvm(HOSTS, built);
    write(file);
    onBoth("systemctl start heartbeat");
    // On a busy machine a cold JVM can exceed the start timeout, and the group goes to bob.
    awaitServers(servers);
    String move =
        """
        ha director | grep 'active here' && exit
        ha clear 198.51.100.100
        ha move --wait 198.51.100.100 alice
        """;
    await("alice has the group", () -> succeeds(ALICE, move));
    awaitActive(ALICE);
  }

  /** A file with the given data plane. */
  static String file(String dataPlane, String... services) {
    return "dataplane=" + dataPlane + "\n" + GLOBALS + String.join("", services);
  }

  /** A masq service with w1 and w2. */
  static String nat(int port, String... directives) {
    return service(NAT + ":" + port, List.of("203.0.113.7 masq", "203.0.113.8 masq"), directives);
  }

  /** A gate service with w1 and w2. */
  static String direct(int port, String... directives) {
    return service(
        DIRECT + ":" + port, List.of("198.51.100.7 gate", "198.51.100.8 gate"), directives);
  }

  static String service(String virtual, List<String> servers, String... directives) {
    return Stream.of(
            servers.stream().map(server -> "real=" + server),
            Stream.of("service=http", "checkport=80"),
            Stream.of(directives))
        .flatMap(lines -> lines)
        .collect(Collectors.joining("\n\t", "virtual=" + virtual + "\n\t", "\n"));
  }

  /** Replaces ldirectord.cf on both nodes; a running daemon reloads it. */
  static void write(String file) {
    onBoth("cd /etc/ha.d; cat >new <<'END'\n" + file + "END\nmv new ldirectord.cf");
  }

  static void awaitActive(String host) {
    await(
        "the director is active on " + host,
        () -> succeeds(host, "ha director | grep 'active here'"));
  }

  static String table(String host) {
    return attempt(host, "ipvsadm -Sn").text();
  }

  /** Waits until {@code ipvsadm -Sn} has all these lines on a node. */
  static void awaitLines(String host, String... lines) {
    await(
        host + " has " + List.of(lines),
        () -> table(host).lines().toList().containsAll(List.of(lines)));
  }

  /** Waits until both nodes have this many servers, all with a weight above 0. */
  static void awaitServers(int count) {
    for (String host : HOSTS) {
      await(
          host + " has " + count + " servers",
          () -> {
            List<String> servers = table(host).lines().filter(it -> it.startsWith("-a")).toList();
            return servers.size() == count && servers.stream().noneMatch(it -> it.contains("-w 0"));
          });
    }
  }

  /** Makes the health check of w1 or w2 fail or succeed. */
  static void setHealthy(String server, boolean healthy) throws IOException {
    Path sick = VmLab.DIRECTORY.resolve(server + ".sick");
    if (healthy) {
      Files.deleteIfExists(sick);
    } else {
      Files.writeString(sick, "");
    }
  }
}
