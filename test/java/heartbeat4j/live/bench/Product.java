package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A product that the benchmarks compare. Each is configured alike for two hosts: cluster traffic
 * uses eth1, the virtual IPs are on eth0, and primary is the preferred node.
 */
enum Product {
  HEARTBEAT4J("heartbeat4j", Pair.BOTH_HEARTBEAT4J),
  HEARTBEAT("Heartbeat 3.0.6", Pair.BOTH_HEARTBEAT3),
  KEEPALIVED("keepalived", Pair.BOTH_HEARTBEAT4J);

  private static final String KEEPALIVED_PROGRAM = "/usr/sbin/keepalived";
  private static final String KEEPALIVED_FILE = "/etc/ha.d/keepalived.conf";
  private static final Path SCRIPTS = Path.of("resources.d");
  private static final String READABLE = "rw-r--r--";
  private static final String UNICAST_LINKS = "ucast eth0 198.51.100.5\nucast eth0 198.51.100.6";
  private static final String WITNESS = "witness witness\nucast eth0 198.51.100.7";
  private static final Set<String> UNSETTLED_STATES = Set.of("transition", "");

  private final String title;
  private final Pair pair;

  Product(String title, Pair pair) {
    this.title = title;
    this.pair = pair;
  }

  /**
   * The configuration of both hosts.
   *
   * @param heartbeat the timing directives of ha.cf
   * @param keepalived the timing directives of keepalived.conf
   * @param addresses the virtual IPs, each of which can move independently
   * @param usual heartbeats are unicast on eth0, and heartbeat4j gets a third host as its witness
   */
  record Settings(String heartbeat, String keepalived, List<String> addresses, boolean usual) {
    Settings(String heartbeat, String keepalived, List<String> addresses) {
      this(heartbeat, keepalived, addresses, /* usual= */ false);
    }
  }

  /** The hosts with their files; nothing runs yet. */
  Lab build(Settings settings) {
    Lab lab =
        this == HEARTBEAT4J && settings.usual()
            ? Lab.build(pair, 2, "primary", "secondary", "witness")
            : Lab.build(pair, 2, "primary", "secondary");
    for (LabHost host : lab.hosts()) {
      switch (this) {
        case HEARTBEAT4J -> writeHeartbeat(host, settings);
        case HEARTBEAT -> {
          writeHeartbeat(host, settings);
          writeScripts(host);
        }
        case KEEPALIVED -> {
          writeKeepalived(host, settings);
          host.setDaemon(List.of(KEEPALIVED_PROGRAM, "-n", "-l", "-f", KEEPALIVED_FILE));
        }
      }
    }
    return lab;
  }

  private static void writeHeartbeat(LabHost host, Settings settings) {
    host.write(
        "ha.d/ha.cf",
        READABLE,
        """
        logfile /var/log/ha-log
        %s
        auto_failback on
        node primary secondary
        %s
        %s
        """
            .formatted(
                settings.heartbeat(),
                links(host, settings),
                // Benchmarks move groups more often than flap damping allows.
                host.program() == Program.HEARTBEAT4J ? "flap_damping off" : ""));
    host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 only-a-benchmark\n");
    host.write(
        "ha.d/haresources",
        READABLE,
        settings.addresses().stream()
            .map("primary %s/24/eth0%n"::formatted)
            .collect(Collectors.joining()));
  }

  private static String links(LabHost host, Settings settings) {
    if (!settings.usual()) {
      return "bcast eth1";
    }
    return host.program() == Program.HEARTBEAT4J ? UNICAST_LINKS + "\n" + WITNESS : UNICAST_LINKS;
  }

  /** Installs heartbeat4j's address scripts; Debian's need packages that may be missing. */
  private static void writeScripts(LabHost host) {
    for (String script : List.of("IPaddr", "IPaddr2", "address-functions.sh")) {
      host.write("ha.d/resource.d/" + script, "rwxr-xr-x", script(script));
    }
  }

  private static String script(String name) {
    try {
      return Files.readString(SCRIPTS.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void writeKeepalived(LabHost host, Settings settings) {
    boolean first = host.name().equals("primary");
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < settings.addresses().size(); i++) {
      text.append(
          """
          vrrp_instance address%d {
              state %s
              interface eth1
              virtual_router_id %d
              priority %d
              %s
              virtual_ipaddress {
                  %s/24 dev eth0
              }
          }
          """
              .formatted(
                  i,
                  first ? "MASTER" : "BACKUP",
                  i + 1,
                  first ? 150 : 100,
                  settings.keepalived(),
                  settings.addresses().get(i)));
    }
    host.write("ha.d/keepalived.conf", READABLE, text.toString());
  }

  /** Makes the owner hand over the virtual IPs, as an operator would. */
  void handOver(LabHost owner) {
    switch (this) {
      case HEARTBEAT4J, HEARTBEAT -> owner.command("hb_standby").mustSucceed();
      case KEEPALIVED -> owner.endDaemon();
    }
  }

  /** Undoes {@link #handOver}, so that the host takes the virtual IPs back. */
  void takeBack(LabHost owner) {
    switch (this) {
      case HEARTBEAT4J, HEARTBEAT -> owner.command("hb_takeover").mustSucceed();
      case KEEPALIVED -> {
        Await.until("keepalived has ended", () -> owner.log("console"), () -> !owner.daemonRuns());
        owner.startDaemon();
      }
    }
  }

  /** Whether both daemons run and neither reports a transition. */
  boolean isStable(Lab lab) {
    return lab.hosts().stream().allMatch(host -> host.daemonRuns() && isStable(host));
  }

  private boolean isStable(LabHost host) {
    return switch (this) {
      case HEARTBEAT4J, HEARTBEAT -> !UNSETTLED_STATES.contains(host.rscStatus());
      case KEEPALIVED -> true;
    };
  }

  @Override
  public String toString() {
    return title;
  }
}
