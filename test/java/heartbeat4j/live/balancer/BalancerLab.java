package heartbeat4j.live.balancer;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.WebServer;
import heartbeat4j.tools.admin.DirectorText;
import java.util.List;
import java.util.Map;

/** A pair of load balancers, alice and bob, and the web servers web1 and web2. */
public final class BalancerLab {
  public static final String READABLE = "rw-r--r--";
  public static final String VIRTUAL = "198.51.100.100";

  /** initdead limits the time for a planned restart, which is slow on a busy machine. */
  private static final String HA_CF =
      """
      node alice bob
      ucast eth1 192.0.2.5
      ucast eth1 192.0.2.6
      keepalive 500ms
      deadtime 4
      initdead 120
      auto_failback off
      flap_damping off
      logfile /var/log/ha-log
      """;

  static final String HARESOURCES =
      "alice 198.51.100.100/24/eth0 192.0.2.100/24/eth1 director::ldirectord.cf\n";

  /** Serves the host name, a health check page and a large, slow download. */
  public static void serve(LabHost host, String health) {
    boolean runs = host.run("test", "-s", "/run/nginx.pid").exit() == 0;
    WebServer.configure(
        host,
        """
        listen 80 so_keepalive=2s:2s:20;
        root /run/www;
        location = /health.cgi { return %s; }
        location = /large { limit_rate 400k; }
        location / { return 200 "%s\\n"; }
        """
            .formatted(health, host.name()));
    host.run("mkdir", "-p", "/run/www").mustSucceed();
    host.run("truncate", "-s", "6M", "/run/www/large").mustSucceed();
    WebServer.run(host, runs ? new String[] {"-s", "reload"} : new String[0]);
  }

  public static Lab build() {
    Lab lab = Lab.build(Pair.BOTH_HEARTBEAT4J, 2, "alice", "bob", "web1", "web2");
    try {
      for (LabHost host : lab.hosts()) {
        serve(host, "200 ok");
      }
      return lab;
    } catch (Throwable e) {
      lab.close();
      throw e;
    }
  }

  /** Leaves a real server only its route through the load balancers. */
  public static void routeThroughBalancers(LabHost server) {
    server.run("ip", "link", "set", "eth0", "down").mustSucceed();
    server.run("ip", "route", "replace", "default", "via", "192.0.2.100").mustSucceed();
  }

  public static void start(Lab lab, String services) {
    start(lab, HARESOURCES, Map.of("ldirectord.cf", services));
  }

  /**
   * Starts both nodes.
   *
   * @param files the load balancer configurations, by file name
   */
  static void start(Lab lab, String haresources, Map<String, String> files) {
    LabHost alice = lab.host("alice");
    LabHost bob = lab.host("bob");
    for (LabHost host : List.of(alice, bob)) {
      host.write("ha.d/ha.cf", READABLE, HA_CF);
      host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 only-a-test\n");
      host.write("ha.d/haresources", READABLE, haresources);
      files.forEach((name, text) -> host.write("ha.d/" + name, READABLE, text));
    }
    // The files of both nodes are identical.
    alice.command("ha", "check").mustSucceed();
    alice.startDaemon();
    bob.startDaemon();
    lab.await(
        "both nodes are active",
        () -> alice.statusOf(bob).equals("active") && bob.statusOf(alice).equals("active"));
  }

  /** What {@code ha director} prints on a running host. */
  static String view(LabHost host) {
    return DirectorText.of(host.namespaces().file("/run/heartbeat/control").orElseThrow());
  }

  private BalancerLab() {}
}
