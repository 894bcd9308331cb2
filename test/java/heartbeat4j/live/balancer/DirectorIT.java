package heartbeat4j.live.balancer;

import static heartbeat4j.live.balancer.BalancerLab.HARESOURCES;
import static heartbeat4j.live.balancer.BalancerLab.VIRTUAL;
import static heartbeat4j.live.balancer.BalancerLab.routeThroughBalancers;
import static heartbeat4j.live.balancer.BalancerLab.serve;
import static heartbeat4j.live.balancer.BalancerLab.start;
import static heartbeat4j.live.balancer.BalancerLab.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.linux.netlink.TrackedConnections;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.WebServer;
import heartbeat4j.tools.migrate.ImportResult;
import heartbeat4j.tools.migrate.KeepalivedImport;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A pair of load balancers in front of two web servers, as a client sees them. With NAT, the real
 * servers are only in the internal network and route through the pair.
 */
@LabTest
@Order(1)
class DirectorIT {
  private static final int MOVES = 4;

  /** The prefix of the conntrack mark of every load-balanced connection. */
  private static final int MARKS = 0x48400000;

  private static final int MARKS_MASK = 0xffc00000;
  private static final String FIRST = "192.0.2.7:80";
  private static final String SECOND_VIRTUAL = "198.51.100.101";

  /** No server hangs here, so the timeout is long enough for a busy machine. */
  private static final String SERVICES =
      """
      checkinterval = 1
      checktimeout = 30
      virtual = 198.51.100.100:80
          real = 192.0.2.7:80 masq
          real = 192.0.2.8:80 masq
          fallback = 127.0.0.1:80
          service = http
          request = "/health.cgi"
          receive = "ok"
          scheduler = rr
      """;

  private static Lab build() {
    LabCondition.need(Pair.BOTH_HEARTBEAT4J);
    LabCondition.need("nginx", "nginx");
    LabCondition.need("nft", "nftables");
    return BalancerLab.build();
  }

  /** Counts the pages of ten connections; the first failure counts as "" and ends them. */
  private static Map<String, Integer> answers(Lab lab) {
    List<String> curl =
        new ArrayList<>(
            List.of("curl", "-s", "-m", "3", "--fail-early", "-H", "Connection: close"));
    curl.addAll(Collections.nCopies(10, "http://" + VIRTUAL));
    Shell.Output pages = lab.client().run(curl.toArray(String[]::new));
    Map<String, Integer> answers = new TreeMap<>();
    pages.text().lines().forEach(page -> answers.merge(page, 1, Integer::sum));
    if (pages.exit() != 0) {
      answers.put("", 1);
    }
    return answers;
  }

  private static void awaitAnswers(Lab lab, String fact, String expected) {
    lab.await(fact, () -> answers(lab).toString().equals(expected));
  }

  /** Gives a real server the virtual IP, for which it answers no ARP request. */
  private static void configureDirectRouting(LabHost server) {
    server.run("sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1").mustSucceed();
    server.run("sysctl", "-qw", "net.ipv4.conf.all.arp_announce=2").mustSucceed();
    server.run("ip", "addr", "add", VIRTUAL + "/32", "dev", "lo").mustSucceed();
  }

  @Test
  void clientIsServedWhateverDies() throws IOException {
    try (Lab lab = build()) {
      LabHost alice = lab.host("alice");
      LabHost first = lab.host("web1");
      LabHost second = lab.host("web2");
      routeThroughBalancers(first);
      routeThroughBalancers(second);
      start(lab, SERVICES);
      awaitAnswers(lab, "both serve in turn", "{web1=5, web2=5}");
      awaitOutputOfTheManual(alice);

      WebServer.run(first, "-s", "stop");
      awaitAnswers(lab, "the other one serves alone", "{web2=10}");
      alice.awaitLog(FIRST + " of 198.51.100.100:80 tcp is down: connection refused");

      serve(first, "200 ok");
      awaitAnswers(lab, "it is back", "{web1=5, web2=5}");

      serve(first, "500");
      awaitAnswers(lab, "one that answers with errors is out", "{web2=10}");
      alice.awaitLog(FIRST + " of 198.51.100.100:80 tcp is down: HTTP 500");

      WebServer.run(second, "-s", "stop");
      awaitAnswers(lab, "the director is the fallback server", "{alice=10}");

      serve(first, "200 ok");
      serve(second, "200 ok");
      awaitAnswers(lab, "both are back", "{web1=5, web2=5}");
      overridesSurviveARestartAndReachThePeer(lab, alice);

      downloadAndOverridesSurviveAFailover(lab, alice);
    }
  }

  private static void awaitOutputOfTheManual(LabHost alice) throws IOException {
    ManualPage page = ManualPage.read(Path.of("src/site/markdown/load-balancer.md"));
    String shown = ManualPage.maskTimes(page.blocks("console director"));
    Await.until(
        "ha director prints what the manual shows",
        () -> view(alice),
        () -> shown.equals(ManualPage.maskTimes("alice# ha director\n" + view(alice))));
  }

  /** As in an old guide, the sorry server is the director itself, at its internal address. */
  private static final String KEEPALIVED =
      """
      # 「HTTP100」という名前のバーチャルサーバグループを定義。
      virtual_server_group HTTP100 {
        198.51.100.100 80
      }
      virtual_server group HTTP100 {
        delay_loop  3
        lvs_sched   lc
        lvs_method  NAT
        protocol    TCP
        virtualhost example.org
        sorry_server 192.0.2.100 80
        real_server 192.0.2.7 80 {
          weight 1
          inhibit_on_failure
          HTTP_GET {
            url {
              path /health.cgi
              status_code 200
            }
            connect_timeout 30
          }
        }
        real_server 192.0.2.8 80 {
          weight 1
          inhibit_on_failure
          HTTP_GET {
            url {
              path /health.cgi
              status_code 200
            }
            connect_timeout 30
          }
        }
      }
      """;

  private static String importKeepalived(LabHost host) {
    host.write("ha.d/keepalived.conf", BalancerLab.READABLE, KEEPALIVED);
    host.command("ha", "import", "-o", "/run/made", "/etc/ha.d/keepalived.conf").mustSucceed();
    return host.run("cat", "/run/made/ldirectord.cf").text();
  }

  @Test
  @Tag("long")
  void passiveChecksAndAnImportedKeepalivedConfigurationRemoveFailedServers() {
    try (Lab lab = build()) {
      routeThroughBalancers(lab.host("web1"));
      routeThroughBalancers(lab.host("web2"));
      // No fallback yet: the imported one must not depend on what another has set up.
      String services = SERVICES.replaceFirst(" +fallback = .*\n", "");
      start(lab, "passive = yes\n" + services.replace("interval = 1", "interval = 3600"));

      clientsFindADeadServerBeforeTheNextCheck(lab);
      serve(lab.host("web1"), "200 ok");
      groupMovesToTheNodeWhoseOwnServerWorks(lab);
      keepalivedConfigurationServesUnchanged(lab);
    }
  }

  private static void clientsFindADeadServerBeforeTheNextCheck(Lab lab) {
    // Connections that begin before the group has started would count against the servers.
    awaitView(lab, lab.host("alice"), "active here");
    awaitAnswers(lab, "both serve in turn", "{web1=5, web2=5}");

    WebServer.run(lab.host("web1"), "-s", "stop");

    awaitAnswers(lab, "the other one serves alone", "{web2=10}");
    String reason = "3 consecutive client connections were refused";
    lab.host("alice").awaitLog(FIRST + " of 198.51.100.100:80 tcp is down: " + reason);
  }

  /** The file of a host that has one real server of its own. The digest is that of "ok". */
  private static KeepalivedImport.Input withOwnServer(String node, String server) {
    String text =
        """
        virtual_server 198.51.100.100 80 {
          delay_loop 1
          lvs_sched wrr
          real_server %s 80 {
            notify_down "/usr/bin/touch /run/down-%s"
            notify_up "/usr/bin/touch /run/up-%s"
            HTTP_GET {
              url {
                path /health.cgi
                digest 444bcb3a3fcf8389296c49467f27e1d6
              }
              connect_timeout 30
            }
          }
        }
        """;
    return new KeepalivedImport.Input(node, node + ".conf", text.formatted(server, node, node));
  }

  /** Ends with the group on alice again. */
  private static void groupMovesToTheNodeWhoseOwnServerWorks(Lab lab) {
    LabHost alice = lab.host("alice");
    LabHost bob = lab.host("bob");
    var inputs = List.of(withOwnServer("alice", "192.0.2.7"), withOwnServer("bob", "192.0.2.8"));
    Map<String, String> files =
        ((ImportResult.Ready) KeepalivedImport.run(inputs, List.of(), IncludeResolver.NONE, "00"))
            .files();
    for (LabHost host : List.of(alice, bob)) {
      host.write("ha.d/ldirectord-notify", "rwxr-xr-x", files.get("ldirectord-notify"));
    }
    // A server that is still out from an earlier failure would move the group at once.
    reload(alice, SERVICES.replaceFirst(" +fallback = .*\n", ""));
    awaitAnswers(lab, "both serve in turn", "{web1=5, web2=5}");
    reloadBoth(lab, files.get("ldirectord.cf"), VIRTUAL + ":80 tcp wrr");
    awaitAnswers(lab, "alice uses her own server", "{web1=10}");

    serve(lab.host("web1"), "200 maintenance");
    awaitFile(lab, alice, "/run/down-alice");
    awaitView(lab, bob, "active here");
    awaitAnswers(lab, "bob uses his own server", "{web2=10}");
    alice.awaitLog("check director.service is failing");

    serve(lab.host("web1"), "200 ok");
    awaitFile(lab, alice, "/run/up-alice");
    serve(lab.host("web2"), "500");
    awaitFile(lab, bob, "/run/down-bob");
    awaitView(lab, alice, "active here");
    serve(lab.host("web2"), "200 ok");
    awaitFile(lab, bob, "/run/up-bob");
  }

  private static void awaitFile(Lab lab, LabHost host, String file) {
    lab.await(host.name() + " has " + file, () -> host.run("test", "-e", file).exit() == 0);
  }

  private static void keepalivedConfigurationServesUnchanged(Lab lab) {
    LabHost alice = lab.host("alice");
    LabHost first = lab.host("web1");
    reloadBoth(lab, importKeepalived(alice), VIRTUAL + ":80 tcp lc");
    alice.command("ha", "check").mustSucceed();
    lab.await("both serve", () -> answers(lab).keySet().equals(Set.of("web1", "web2")));

    serve(lab.host("web2"), "500");
    awaitAnswers(lab, "one that answers with errors is out", "{web1=10}");
    alice.awaitLog("192.0.2.8:80 of 198.51.100.100:80 tcp is down: HTTP 500");

    WebServer.run(first, "-s", "stop");
    awaitAnswers(lab, "the director is the fallback server", "{alice=10}");

    alice.powerCut();
    awaitAnswers(lab, "the peer is the fallback server", "{bob=10}");

    serve(first, "200 ok");
    awaitAnswers(lab, "a server is back", "{web1=10}");
  }

  /** Returns when both nodes show the new service and have checked all real servers. */
  private static void reloadBoth(Lab lab, String services, String newService) {
    for (LabHost host : List.of(lab.host("alice"), lab.host("bob"))) {
      reload(host, services);
      awaitView(lab, host, newService);
      lab.await("all are checked", () -> areAllChecked(view(host)));
    }
  }

  /** Whether all real servers have a health check result. */
  private static boolean areAllChecked(String view) {
    return view.contains(" weight ") && !view.contains(ProductText.SERVER_UNKNOWN.text());
  }

  private static void reload(LabHost host, String services) {
    host.write("ha.d/ldirectord.cf", BalancerLab.READABLE, services);
    host.command("heartbeat", "-r").mustSucceed();
  }

  @Test
  @Tag("long")
  void connectionsSurvivePlannedMovesAndAPowerCut() throws Exception {
    try (Lab lab = build()) {
      routeThroughBalancers(lab.host("web1"));
      routeThroughBalancers(lab.host("web2"));
      start(
          lab,
          HARESOURCES.replace(" 192.", " " + SECOND_VIRTUAL + "/24/eth0 192."),
          Map.of("ldirectord.cf", SERVICES));
      awaitAnswers(lab, "both serve in turn", "{web1=5, web2=5}");

      noRequestFailsWhileTheAddressesMove(lab);
      connectionsOutliveTheirDirectorWhereTwoServicesHaveOneServer(lab);
    }
  }

  /**
   * For a moment clients reach one director and real servers the other, and each director tracks
   * connections that the other has opened or closed.
   */
  private static void noRequestFailsWhileTheAddressesMove(Lab lab) throws Exception {
    // Ports are soon reused, as behind a busy proxy.
    setClientPorts(lab, "20000 23999");
    RequestLoad load = RequestLoad.start(lab.client(), VIRTUAL);

    for (int i = 0; i < MOVES; i++) {
      LabHost former = owner(lab);
      LabHost next = lab.host(former.name().equals("alice") ? "bob" : "alice");
      former.command("hb_standby", "all").mustSucceed();
      lab.await(next.name() + " holds all", () -> next.rscStatus().equals("all"));
      lab.await(
          former.name() + " has flushed its connections",
          () ->
              former.inNetwork(
                  () -> TrackedConnections.countOpenByMark(MARKS, MARKS_MASK).isEmpty()));
    }
    removeAndRestoreAServer(lab, owner(lab));

    Map<String, Integer> pages = load.end();
    assertEquals(Map.of(), load.failures(), pages::toString);
    assertEquals(Set.of("web1", "web2"), pages.keySet());
    setClientPorts(lab, "32768 60999");
  }

  private static void setClientPorts(Lab lab, String range) {
    lab.client().run("sysctl", "-qw", "net.ipv4.ip_local_port_range=" + range).mustSucceed();
  }

  private static LabHost owner(Lab lab) {
    return lab.host(lab.host("alice").holds(VIRTUAL) ? "alice" : "bob");
  }

  /** Open connections to web2 may finish. */
  private static void removeAndRestoreAServer(Lab lab, LabHost owner) {
    String without = SERVICES.replaceFirst(" +real = 192\\.0\\.2\\.8:80.*\n", "");
    reload(owner, without);
    lab.await("web2 is removed", () -> !view(owner).contains("192.0.2.8:80 "));
    awaitAnswers(lab, "web1 serves alone", "{web1=10}");
    reload(owner, SERVICES);
    awaitView(lab, owner, "192.0.2.8:80 ");
    lab.await("web2 serves again", () -> answers(lab).containsKey("web2"));
  }

  /** A real server's packet does not identify the virtual service. */
  private static void connectionsOutliveTheirDirectorWhereTwoServicesHaveOneServer(Lab lab) {
    String second =
        SERVICES.replace(VIRTUAL, SECOND_VIRTUAL).replaceFirst("(?s)^.*?virtual", "virtual");
    reloadBoth(lab, SERVICES + second, SECOND_VIRTUAL + ":80 ");
    // The node that takes over reads the file at its start and has never been the owner.
    LabHost standby = lab.host(owner(lab).name().equals("alice") ? "bob" : "alice");
    standby.command("heartbeat", "-k").mustSucceed();
    standby.startDaemon();
    awaitView(lab, standby, "standby here");
    lab.await("the standby has rejoined", () -> standby.rscStatus().matches("none|foreign"));
    lab.await("the new service works", () -> page(lab, SECOND_VIRTUAL).startsWith("web"));
    download(lab, VIRTUAL);
    download(lab, SECOND_VIRTUAL);

    owner(lab).powerCut();

    awaitDownload(lab, VIRTUAL);
    awaitDownload(lab, SECOND_VIRTUAL);
  }

  /** Direct routing ({@code gate}), which most ldirectord configurations use. */
  @Test
  @Tag("long")
  void serversAnswerClientsThemselves() {
    try (Lab lab = build()) {
      configureDirectRouting(lab.host("web1"));
      configureDirectRouting(lab.host("web2"));
      String direct = SERVICES.replace("192.0.2.", "198.51.100.").replace("masq", "gate");
      start(lab, direct);
      awaitAnswers(lab, "both serve in turn", "{web1=5, web2=5}");

      WebServer.run(lab.host("web1"), "-s", "stop");
      awaitAnswers(lab, "the other one serves alone", "{web2=10}");

      lab.host("alice").powerCut();
      awaitAnswers(lab, "the other director passes packets on too", "{web2=10}");
    }
  }

  private static String page(Lab lab, String address) {
    return lab.client().run("curl", "-s", "-m", "3", "http://" + address).line();
  }

  /** Each group has its own load balancer configuration and preferred node. */
  @Test
  @Tag("long")
  void bothNodesBalanceAtTheSameTime() {
    try (Lab lab = build()) {
      LabHost alice = lab.host("alice");
      LabHost bob = lab.host("bob");
      routeThroughBalancers(lab.host("web1"));
      routeThroughBalancers(lab.host("web2"));
      lab.host("web2").run("ip", "route", "replace", "default", "via", "192.0.2.101").mustSucceed();
      start(
          lab,
          HARESOURCES + "bob " + SECOND_VIRTUAL + "/24/eth0 192.0.2.101/24/eth1 director::b.cf\n",
          Map.of(
              "ldirectord.cf",
              SERVICES.replace("    real = 192.0.2.8:80 masq\n", ""),
              "b.cf",
              SERVICES
                  .replace("    real = 192.0.2.7:80 masq\n", "")
                  .replace(VIRTUAL, SECOND_VIRTUAL)));
      lab.await("alice has hers", () -> alice.holds(VIRTUAL));
      lab.await("bob has his", () -> bob.holds(SECOND_VIRTUAL));
      lab.await("web1 serves", () -> page(lab, VIRTUAL).equals("web1"));
      lab.await("web2 serves", () -> page(lab, SECOND_VIRTUAL).equals("web2"));
      awaitView(lab, bob, "/etc/ha.d/b.cf: active here");
      String view = bob.command("ha", "director").text();
      assertTrue(view.contains("/etc/ha.d/b.cf: active here"), view);
      assertTrue(view.contains("/etc/ha.d/ldirectord.cf: standby here"), view);

      bob.powerCut();

      lab.await("alice takes it over", () -> page(lab, SECOND_VIRTUAL).equals("web2"));
      assertEquals("web1", page(lab, VIRTUAL));
    }
  }

  private static void overridesSurviveARestartAndReachThePeer(Lab lab, LabHost alice) {
    alice.command("ha", "director", "drain", "192.0.2.7", "--for", "1h").mustSucceed();
    awaitAnswers(lab, "a drained server gets nothing new", "{web2=10}");
    alice.command("ha", "restart", "--within", "60").mustSucceed();
    assertEquals("{web2=10}", answers(lab).toString(), "as before, without a gap");
    awaitView(lab, alice, "active here");
    // Until then the kernel has the old daemon's rules, and no server is shown as drained.
    lab.await("all are checked", () -> areAllChecked(view(alice)));
    awaitAnswers(lab, "the override still applies", "{web2=10}");
    String view = alice.command("ha", "director").text();
    assertTrue(view.contains(ProductText.SERVER_DRAINED.text()), view);
    LabHost bob = lab.host("bob");
    awaitView(lab, bob, ProductText.SERVER_DRAINED.text());
    bob.command("ha", "director", "ready", "192.0.2.7").mustSucceed();
    awaitAnswers(lab, "it is ready for both", "{web1=5, web2=5}");
    alice.command("ha", "director", "drain", "192.0.2.8").mustSucceed();
    awaitView(lab, bob, ProductText.SERVER_DRAINED.text());
  }

  private static void awaitView(Lab lab, LabHost host, String text) {
    lab.await(host.name() + " shows " + text, () -> view(host).contains(text));
  }

  /** The peer continues a download without connection synchronization. */
  private static void downloadAndOverridesSurviveAFailover(Lab lab, LabHost alice) {
    download(lab, VIRTUAL);

    alice.powerCut();

    awaitAnswers(lab, "the other director applies the same overrides", "{web1=10}");
    LabHost bob = lab.host("bob");
    bob.command("ha", "director", "ready", "192.0.2.8").mustSucceed();
    awaitAnswers(lab, "both serve again", "{web1=5, web2=5}");
    awaitDownload(lab, VIRTUAL);

    alice.powerOn();
    serve(alice, "200 ok");
    alice.startDaemon();
    lab.await(
        "a returning node receives the newer overrides",
        () -> {
          String view = view(alice);
          return view.contains("standby here")
              && areAllChecked(view)
              && !view.contains(ProductText.SERVER_DRAINED.text());
        });
  }

  private static void download(Lab lab, String address) {
    lab.client()
        .runInBackground(
            "download-" + address,
            "curl",
            "-sS",
            "-m",
            "80",
            "-o",
            "/dev/null",
            "-w",
            "%{size_download} bytes\n",
            "http://" + address + "/large");
    lab.await(
        "it has begun",
        () -> lab.client().run("ss", "-tnH", "dst", address).text().contains("ESTAB"));
  }

  private static void awaitDownload(Lab lab, String address) {
    lab.await(
        "the download is whole",
        () -> lab.client().log("download-" + address).contains("6291456 bytes"));
  }
}
