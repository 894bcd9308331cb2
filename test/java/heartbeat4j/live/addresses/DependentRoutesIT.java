package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import org.junit.jupiter.api.Test;

/** Linux deletes routes together with their source address. */
@LabTest
class DependentRoutesIT {
  /** Changes the host's routes as IPsrcaddr does. */
  private static final String SOURCE =
      """
      #!/bin/sh
      use() {
          ip route replace 198.51.100.0/24 dev eth0 proto kernel src "$1" &&
              ip route change default via 198.51.100.254 src "$1"
      }
      active() { ip route show default | grep -q 'src 198.51.100.100'; }
      case $1 in
          start) use 198.51.100.100 ;;
          stop) ! active || use OWN ;;
          status) active && echo running || exit 3 ;;
      esac
      """;

  @Test
  void routesSurviveAChangedAndAnExpiredAddress() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1)) {
      Lab lab = cluster.lab;
      LabHost primary = cluster.primary;
      for (LabHost host : lab.hosts()) {
        host.run("ip", "route", "replace", "default", "via", "198.51.100.254").mustSucceed();
        host.write("ha.d/resource.d/Source", "rwxr-xr-x", SOURCE.replace("OWN", host.address()));
        writeResources(host, 24);
      }
      String original = routes(primary, "main");
      cluster.startAndAwaitGroups();
      lab.await("both routes have a backup", () -> backups(primary) == 2);

      for (LabHost host : lab.hosts()) {
        writeResources(host, 32);
        host.command("heartbeat", "-r").mustSucceed();
      }
      lab.await(
          "the address is replaced",
          () -> primary.run("ip", "address").text().contains(Cluster.FLOATING + "/32"));
      lab.await(
          "both routes use it again",
          () ->
              backups(primary) == 2
                  && routes(primary, "main").lines().allMatch(it -> it.contains(Cluster.FLOATING)));

      primary.kill();
      lab.await("the lease expires", () -> routes(primary, "main").isBlank());
      primary.run("ip", "route", "get", cluster.secondary.address()).mustSucceed();
      primary.run("ip", "route", "get", "203.0.113.1").mustSucceed();
      lab.await("secondary takes over", () -> backups(cluster.secondary) == 2);

      primary.startDaemon();
      lab.await("the next daemon restores the routes", () -> backups(primary) == 0);
      assertEquals(original, routes(primary, "main"));

      cluster.secondary.endDaemon();
      lab.await("a clean stop leaves no backup", () -> backups(cluster.secondary) == 0);
    }
  }

  private static void writeResources(LabHost host, int prefix) {
    host.write(
        "ha.d/haresources",
        "rw-r--r--",
        Cluster.RESOURCES.replace("/24/eth0", "/" + prefix + "/eth0 Source"));
  }

  private static String routes(LabHost host, String table) {
    return host.run("ip", "route", "show", "table", table, "dev", "eth0").text();
  }

  private static long backups(LabHost host) {
    return routes(host, "default").lines().filter(it -> it.contains("metric")).count();
  }
}
