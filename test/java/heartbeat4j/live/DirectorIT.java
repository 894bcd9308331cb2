package heartbeat4j.live;

import static heartbeat4j.live.BalancerLab.HARESOURCES;
import static heartbeat4j.live.BalancerLab.VIRTUAL;
import static heartbeat4j.live.BalancerLab.behind;
import static heartbeat4j.live.BalancerLab.serve;
import static heartbeat4j.live.BalancerLab.start;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.host.netlink.TrackedConnections;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A pair of load balancers before two web servers, as a client sees them. The servers are in the
 * inner network alone, and their way out leads through the pair.
 */
@LabTest
class DirectorIT {
    private static final int MOVES = 4;

    /** The marks of all connections that a load balancer passes on begin so. */
    private static final int MARKS = 0x48400000;

    private static final int MARKS_MASK = 0xffc00000;
    private static final String FIRST = "192.0.2.7:80";

    private static final String SERVICES =
            """
            checkinterval = 1
            checktimeout = 2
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
        LabCondition.need(Pair.JJ);
        LabCondition.need("nginx", "nginx");
        LabCondition.need("nft", "nftables");
        return BalancerLab.build();
    }

    /** Who has answered how many of ten requests. */
    private static Map<String, Integer> answers(Lab lab) {
        Map<String, Integer> answers = new TreeMap<>();
        for (int i = 0; i < 10; i++) {
            String page = lab.client().run("curl", "-s", "-m", "3", "http://" + VIRTUAL).line();
            answers.merge(page, 1, Integer::sum);
        }
        return answers;
    }

    private static void awaitAnswers(Lab lab, String fact, String expected) {
        lab.await(fact, () -> answers(lab).toString().equals(expected));
    }

    /** They have the virtual address too, and nobody finds them by it. */
    private static void beside(LabHost server) {
        server.run("sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1").mustSucceed();
        server.run("sysctl", "-qw", "net.ipv4.conf.all.arp_announce=2").mustSucceed();
        server.run("ip", "addr", "add", VIRTUAL + "/32", "dev", "lo").mustSucceed();
    }

    @Test
    void clientIsServedWhateverDies() {
        try (Lab lab = build()) {
            LabHost alice = lab.host("alice");
            LabHost first = lab.host("web1");
            LabHost second = lab.host("web2");
            behind(first);
            behind(second);
            start(lab, SERVICES);
            awaitAnswers(lab, "both serve in turn", "{web1=5, web2=5}");

            WebServer.run(first, "-s", "stop");
            awaitAnswers(lab, "the other one serves alone", "{web2=10}");
            assertLogged(alice, FIRST + " of 198.51.100.100:80 tcp is down: connection refused");

            serve(first, "200 ok");
            awaitAnswers(lab, "it is back", "{web1=5, web2=5}");

            serve(first, "500");
            awaitAnswers(lab, "one that answers with errors is out", "{web2=10}");
            assertLogged(alice, FIRST + " of 198.51.100.100:80 tcp is down: HTTP 500");

            WebServer.run(second, "-s", "stop");
            awaitAnswers(lab, "the director is sorry", "{alice=10}");

            serve(first, "200 ok");
            serve(second, "200 ok");
            awaitAnswers(lab, "both are back", "{web1=5, web2=5}");
            drained(lab, alice);

            outlived(lab, alice);
        }
    }

    /** Nobody looks at it for an hour: its clients are enough. */
    @Test
    void clientsFindADeadServerBeforeTheNextCheck() {
        try (Lab lab = build()) {
            LabHost alice = lab.host("alice");
            behind(lab.host("web1"));
            behind(lab.host("web2"));
            start(lab, "passive = yes\n" + SERVICES.replace("interval = 1", "interval = 3600"));
            awaitAnswers(lab, "both serve in turn", "{web1=5, web2=5}");

            WebServer.run(lab.host("web1"), "-s", "stop");

            awaitAnswers(lab, "the other one serves alone", "{web2=10}");
            assertLogged(
                    alice,
                    FIRST
                            + " of 198.51.100.100:80 tcp is down: "
                            + "3 consecutive client connections were refused");
        }
    }

    /** As an old guide has it: the director itself is sorry, by its inner address. */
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
                  connect_timeout 3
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
                  connect_timeout 3
                }
              }
            }
            """;

    private static String imported(LabHost host) {
        host.write("ha.d/keepalived.conf", BalancerLab.READABLE, KEEPALIVED);
        host.command("ha", "import", "-o", "/run/made", "/etc/ha.d/keepalived.conf").mustSucceed();
        return host.run("cat", "/run/made/ldirectord.cf").text();
    }

    @Test
    void keepalivedConfigurationServesAsItIs() {
        try (Lab lab = build()) {
            LabHost alice = lab.host("alice");
            LabHost first = lab.host("web1");
            LabHost second = lab.host("web2");
            behind(first);
            behind(second);
            start(lab, imported(alice));
            lab.await("both serve", () -> answers(lab).keySet().equals(Set.of("web1", "web2")));

            serve(second, "500");
            awaitAnswers(lab, "one that answers with errors is out", "{web1=10}");
            assertLogged(alice, "192.0.2.8:80 of 198.51.100.100:80 tcp is down: HTTP 500");

            WebServer.run(first, "-s", "stop");
            awaitAnswers(lab, "the director is sorry", "{alice=10}");

            alice.powerCut();
            awaitAnswers(lab, "so is the other one", "{bob=10}");

            serve(first, "200 ok");
            awaitAnswers(lab, "a server is back", "{web1=10}");
        }
    }

    /**
     * For a moment clients reach one director, and servers the other; and each knows connections
     * that the other one has begun or ended.
     */
    @Test
    void noRequestFailsWhileTheAddressesMove() throws Exception {
        try (Lab lab = build()) {
            behind(lab.host("web1"));
            behind(lab.host("web2"));
            start(lab, SERVICES);
            awaitAnswers(lab, "both serve in turn", "{web1=5, web2=5}");
            // Soon each port has been in use before, as behind a busy proxy.
            lab.client()
                    .run("sysctl", "-qw", "net.ipv4.ip_local_port_range=20000 23999")
                    .mustSucceed();
            RequestLoad load = RequestLoad.start(lab.client(), VIRTUAL);

            LabHost owner = lab.host(lab.host("alice").holds(VIRTUAL) ? "alice" : "bob");
            for (int i = 0; i < MOVES; i++) {
                LabHost next = lab.host(owner == lab.host("alice") ? "bob" : "alice");
                owner.command("hb_standby", "all").mustSucceed();
                lab.await("all is at " + next.name(), () -> next.holdings().equals("all"));
                LabHost former = owner;
                lab.await(
                        former.name() + " has forgotten its connections",
                        () ->
                                former.inNetwork(
                                        () ->
                                                TrackedConnections.count(MARKS, MARKS_MASK)
                                                        .isEmpty()));
                owner = next;
            }
            leavesTheFileAndReturns(lab, owner);

            Map<String, Integer> pages = load.end();
            assertEquals(Map.of(), load.failures(), pages::toString);
            assertEquals(Set.of("web1", "web2"), pages.keySet());
        }
    }

    /** Whoever is at web2 may end what has begun. */
    private static void leavesTheFileAndReturns(Lab lab, LabHost owner) {
        String without = SERVICES.replaceFirst(" +real = 192\\.0\\.2\\.8:80.*\n", "");
        for (String file : List.of(without, SERVICES)) {
            owner.write("ha.d/ldirectord.cf", BalancerLab.READABLE, file);
            owner.command("heartbeat", "-r").mustSucceed();
            lab.await(
                    "web2 is there again, or not",
                    () ->
                            owner.command("ha", "director").text().contains("192.0.2.8:80 ")
                                    == file.equals(SERVICES));
        }
    }

    /** As most files of ldirectord have it: {@code gate}. */
    @Test
    void serversAnswerClientsThemselves() {
        try (Lab lab = build()) {
            beside(lab.host("web1"));
            beside(lab.host("web2"));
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

    /** Each group has its services in a file of its own, and goes where it is wanted. */
    @Test
    void bothNodesBalanceAtTheSameTime() {
        String other = "198.51.100.101";
        try (Lab lab = build()) {
            LabHost alice = lab.host("alice");
            LabHost bob = lab.host("bob");
            behind(lab.host("web1"));
            behind(lab.host("web2"));
            lab.host("web2")
                    .run("ip", "route", "replace", "default", "via", "192.0.2.101")
                    .mustSucceed();
            start(
                    lab,
                    HARESOURCES + "bob " + other + "/24/eth0 192.0.2.101/24/eth1 director::b.cf\n",
                    Map.of(
                            "ldirectord.cf",
                            SERVICES.replace("    real = 192.0.2.8:80 masq\n", ""),
                            "b.cf",
                            SERVICES.replace("    real = 192.0.2.7:80 masq\n", "")
                                    .replace(VIRTUAL, other)));
            lab.await("alice has hers", () -> alice.holds(VIRTUAL));
            lab.await("bob has his", () -> bob.holds(other));
            lab.await("web1 serves", () -> page(lab, VIRTUAL).equals("web1"));
            lab.await("web2 serves", () -> page(lab, other).equals("web2"));
            String view = bob.command("ha", "director").text();
            assertTrue(view.contains("/etc/ha.d/b.cf: active here"), view);
            assertTrue(view.contains("/etc/ha.d/ldirectord.cf: standby here"), view);

            bob.powerCut();

            lab.await("alice takes it over", () -> page(lab, other).equals("web2"));
            assertEquals("web1", page(lab, VIRTUAL));
        }
    }

    private static void drained(Lab lab, LabHost alice) {
        alice.command("ha", "director", "drain", "192.0.2.7", "--for", "1h").mustSucceed();
        awaitAnswers(lab, "a drained server gets nothing new", "{web2=10}");
        alice.command("ha", "restart", "--within", "60").mustSucceed();
        assertEquals("{web2=10}", answers(lab).toString(), "as before, without a gap");
        lab.await(
                "the next daemon is the owner",
                () -> alice.command("ha", "director").text().contains("active here"));
        awaitAnswers(lab, "the order still counts", "{web2=10}");
        String view = alice.command("ha", "director").text();
        assertTrue(view.contains("drained"), view);
        LabHost bob = lab.host("bob");
        awaitView(lab, bob, "drained");
        bob.command("ha", "director", "ready", "192.0.2.7").mustSucceed();
        awaitAnswers(lab, "it is ready for both", "{web1=5, web2=5}");
        alice.command("ha", "director", "drain", "192.0.2.8").mustSucceed();
        awaitView(lab, bob, "drained");
    }

    /** What an operator has said at one node is known at the other. */
    private static void awaitView(Lab lab, LabHost host, String words) {
        lab.await(
                host.name() + " shows " + words,
                () -> host.command("ha", "director").text().contains(words));
    }

    /** A download goes on at the other director, though nobody told that one of it. */
    private static void outlived(Lab lab, LabHost alice) {
        download(lab, VIRTUAL);

        alice.powerCut();

        awaitAnswers(lab, "the other director obeys the same orders", "{web1=10}");
        LabHost bob = lab.host("bob");
        bob.command("ha", "director", "ready", "192.0.2.8").mustSucceed();
        awaitAnswers(lab, "both serve again", "{web1=5, web2=5}");
        awaitDownload(lab, VIRTUAL);

        alice.powerOn();
        serve(alice, "200 ok");
        alice.startDaemon();
        lab.await(
                "one that returns learns what was said meanwhile",
                () -> {
                    String view = alice.command("ha", "director").text();
                    return view.contains("standby here") && !view.contains("drained");
                });
    }

    private static void download(Lab lab, String address) {
        lab.client()
                .runBehind(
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

    /** A packet of the server does not say whose it is; its client knows. */
    @Test
    void connectionsOutliveTheirDirectorWhereTwoServicesHaveOneServer() {
        String other = "198.51.100.101";
        try (Lab lab = build()) {
            behind(lab.host("web1"));
            behind(lab.host("web2"));
            start(
                    lab,
                    HARESOURCES.replace(" 192.", " " + other + "/24/eth0 192."),
                    Map.of(
                            "ldirectord.cf",
                            SERVICES
                                    + SERVICES.replace(VIRTUAL, other)
                                            .replaceFirst("(?s)^.*?virtual", "virtual")));
            awaitAnswers(lab, "both serve in turn", "{web1=5, web2=5}");
            download(lab, VIRTUAL);
            download(lab, other);

            lab.host("alice").powerCut();

            awaitDownload(lab, VIRTUAL);
            awaitDownload(lab, other);
        }
    }

    private static void assertLogged(LabHost host, String words) {
        String log = host.log("ha-log");
        assertTrue(log.contains(words), log);
    }
}
