package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.WebPair.Origin;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What people run with keepalived runs here: by files of their own, and by imported ones. The
 * checks have a long timeout: the default, one interval, is too short for a busy machine.
 */
@LabTest
class FromKeepalivedIT {
    private static final String FIRST = "198.51.100.101";
    private static final String SECOND = "198.51.100.102";

    private static final String UNICAST =
            """
            node alice bob
            ucast eth1 192.0.2.5
            ucast eth1 192.0.2.6
            keepalive 500ms
            deadtime 3700ms
            """;

    /**
     * The provider moves the address; a script asks it to, and the stumbling API is asked again.
     */
    @ParameterizedTest
    @EnumSource
    void aReservedAddressFollowsTheWebServer(Origin origin) {
        try (WebPair pair = WebPair.up()) {
            LabCloud cloud = LabCloud.openAlone(pair.lab);
            pair.lab.hosts().forEach(cloud::addAnchor);
            switch (origin) {
                case BY_HAND -> floatip(pair);
                case IMPORTED -> masterScript(pair);
            }
            pair.start();
            pair.awaitPageOf(LabCloud.RESERVED, pair.alice);

            cloud.failNext(1);
            pair.stopServing(pair.alice);
            pair.awaitPageOf(LabCloud.RESERVED, pair.bob);
            pair.serve(pair.alice);
            pair.awaitPageOf(LabCloud.RESERVED, pair.alice);

            pair.alice.powerCut();
            pair.awaitPageOf(LabCloud.RESERVED, pair.bob);
            pair.alice.powerOn();
            cloud.addAnchor(pair.alice);
            pair.serve(pair.alice);
            pair.alice.startDaemon();
            pair.awaitPageOf(LabCloud.RESERVED, pair.alice);
        }
    }

    private static void floatip(WebPair pair) {
        pair.install(
                UNICAST + "auto_failback on\ntrack_script chk_nginx timeout=30s pidof nginx\n",
                "alice floatip\n");
        for (LabHost host : pair.lab.hosts()) {
            host.write("ha.d/floatip.token", "rw-------", LabCloud.TOKEN + "\n");
            host.write(
                    "ha.d/floatip.conf",
                    "rw-------",
                    "api_url=%s\nip_address=%s\ntoken_file=/etc/ha.d/floatip.token\n"
                            .formatted(LabCloud.API, LabCloud.RESERVED));
        }
    }

    /** Ten tries, three seconds apart, as such scripts usually have it. */
    private static void masterScript(WebPair pair) {
        String script =
                """
                #!/bin/sh
                id=$(curl -s http://169.254.169.254/metadata/v1/id)
                for try in 1 2 3 4 5 6 7 8 9 10; do
                    curl -sf -H 'Authorization: Bearer %s' \\
                        -d "{\\"type\\":\\"assign\\",\\"droplet_id\\":$id}" \\
                        %s/v2/reserved_ips/%s/actions && exit 0
                    sleep 3
                done
                exit 1
                """
                        .formatted(LabCloud.TOKEN, LabCloud.API, LabCloud.RESERVED);
        for (LabHost host : pair.lab.hosts()) {
            host.write("ha.d/master.sh", "rwx------", script);
        }
        pair.importFrom(
                "web",
                "interval 2",
                "interval 2\n    timeout 30",
                "192.0.2.11",
                "192.0.2.5",
                "192.0.2.12",
                "192.0.2.6",
                "/etc/keepalived/",
                "/etc/ha.d/");
    }

    /**
     * Each has an address of its own and backs up the other one. Three faults in turn: flap damping
     * would hold back the third failback.
     */
    @ParameterizedTest
    @EnumSource
    void eachFaultMovesOneAddressAndItsEndBringsItBack(Origin origin) {
        try (WebPair pair = WebPair.up()) {
            switch (origin) {
                case BY_HAND ->
                        pair.install(
                                """
                                node alice bob
                                mcast eth0 239.192.0.1 694 1 0
                                keepalive 500ms
                                deadtime 3700ms
                                auto_failback on
                                flap_damping off
                                track_interface eth0 eth1
                                track_script chk_proxy interval=3s fall=1 timeout=30s pidof nginx
                                """,
                                "alice %s/24/eth0:1\nbob %s/24/eth0:2\n".formatted(FIRST, SECOND));
                case IMPORTED ->
                        pair.importFrom(
                                "proxies",
                                "/usr/sbin/squid -k check",
                                "pidof nginx",
                                "interval 3",
                                "interval 3\n    timeout 30");
            }
            pair.start();
            awaitEachAtHome(pair);
            try (ArpWatch watch = ArpWatch.start(pair.lab, FIRST)) {
                watch.awaitOwners("alice");

                pair.alice.run("ip", "link", "set", "eth0", "down").mustSucceed();
                pair.awaitPageOf(FIRST, pair.bob);
                pair.alice.run("ip", "link", "set", "eth0", "up").mustSucceed();
                awaitEachAtHome(pair);

                pair.alice.run("ip", "link", "set", "eth1", "down").mustSucceed();
                pair.awaitPageOf(FIRST, pair.bob);
                pair.awaitPageOf(SECOND, pair.bob);
                pair.alice.run("ip", "link", "set", "eth1", "up").mustSucceed();
                awaitEachAtHome(pair);

                pair.stopServing(pair.alice);
                pair.awaitPageOf(FIRST, pair.bob);
                pair.serve(pair.alice);
                awaitEachAtHome(pair);

                assertTrue(
                        watch.announcements().stream().anyMatch(it -> it.owner().equals("bob")),
                        "bob has announced the address");
            }
            String log = pair.alice.log("ha-log");
            assertTrue(log.contains("eth1") && log.contains("chk_"), "the log says why:\n" + log);
        }
    }

    private static void awaitEachAtHome(WebPair pair) {
        pair.awaitPageOf(FIRST, pair.alice);
        pair.awaitPageOf(SECOND, pair.bob);
    }

    /** One address by multicast, and a mail at each change. */
    @ParameterizedTest
    @EnumSource
    void aMailTellsWhereTheAddressIs(Origin origin) {
        try (WebPair pair = WebPair.up()) {
            pair.lab.hosts().forEach(FromKeepalivedIT::recordMails);
            switch (origin) {
                case BY_HAND ->
                        pair.install(
                                """
                                node alice bob
                                mcast eth0 239.192.0.51 694 1 0
                                keepalive 500ms
                                deadtime 3700ms
                                auto_failback on
                                notify_master /etc/ha.d/resource.d/MailTo ops@example.org web start
                                """,
                                "alice %s/24/eth0\n".formatted(FIRST));
                case IMPORTED -> pair.importFrom("mail", "192.0.2.233", FIRST + "/24");
            }
            pair.start();
            pair.awaitPageOf(FIRST, pair.alice);
            awaitMail(pair, pair.alice);

            pair.alice.powerCut();

            pair.awaitPageOf(FIRST, pair.bob);
            awaitMail(pair, pair.bob);
        }
    }

    /** What would go out by sendmail is kept in a file. */
    private static void recordMails(LabHost host) {
        host.write("ha.d/sbin/sendmail", "rwxr-xr-x", "#!/bin/sh\ncat >>/var/log/mails\n");
        host.run("mount", "--bind", "/etc/ha.d/sbin", "/usr/local/sbin").mustSucceed();
    }

    private static void awaitMail(WebPair pair, LabHost from) {
        pair.lab.await(
                "a mail of " + from.name(), () -> from.log("mails").contains("ops@example.org"));
    }

    /** nopreempt: the address stays where it serves. */
    @Test
    void withFailbackOffTheAddressStaysWhenTheOldOwnerIsWellAgain() {
        try (WebPair pair = WebPair.up()) {
            pair.install(
                    UNICAST
                            + "auto_failback off\n"
                            + "track_script chk interval=1s timeout=30s pidof nginx\n",
                    "alice %s/24/eth0\n".formatted(FIRST));
            pair.start();
            pair.awaitPageOf(FIRST, pair.alice);
            pair.stopServing(pair.alice);
            pair.awaitPageOf(FIRST, pair.bob);

            pair.serve(pair.alice);
            pair.lab.await(
                    "alice is well again",
                    () -> pair.alice.log("ha-log").contains("chk has recovered"));
            pair.stopServing(pair.bob);

            // Only now there is a reason.
            pair.awaitPageOf(FIRST, pair.alice);
        }
    }

    /** A service that comes and goes does not take the address with it for ever. */
    @Test
    void aFlappingServiceLeavesTheAddressOnTheGoodHost() {
        try (WebPair pair = WebPair.up()) {
            pair.install(
                    UNICAST
                            + "auto_failback on\nflap_damping 3 2m\n"
                            + "track_script chk interval=1s fall=1 timeout=30s pidof nginx\n",
                    "alice %s/24/eth0\n".formatted(FIRST));
            pair.start();
            pair.awaitPageOf(FIRST, pair.alice);
            pair.stopServing(pair.alice);
            pair.awaitPageOf(FIRST, pair.bob);
            pair.serve(pair.alice);
            pair.awaitPageOf(FIRST, pair.alice);
            pair.stopServing(pair.alice);
            pair.awaitPageOf(FIRST, pair.bob);

            pair.serve(pair.alice);

            pair.lab.await("it is held on bob", () -> pair.shows(pair.bob, "3 moves in 2 min"));
            pair.awaitPageOf(FIRST, pair.bob);
        }
    }

    /** A check that hangs is as bad as one that says no, and leaves nothing behind. */
    @Test
    void aCheckThatHangsIsKilledWithItsChildrenAndCountsAsBad() {
        try (WebPair pair = WebPair.up()) {
            for (LabHost host : pair.lab.hosts()) {
                host.write(
                        "ha.d/check",
                        "rwxr-xr-x",
                        "#!/bin/sh\n[ -e /run/hang ] || exit 0\nsleep 4567 & sleep 4567\n");
            }
            pair.install(
                    UNICAST
                            + "auto_failback on\n"
                            + "track_script chk interval=1s timeout=1s /etc/ha.d/check\n",
                    "alice %s/24/eth0\n".formatted(FIRST));
            pair.start();
            pair.awaitPageOf(FIRST, pair.alice);

            pair.alice.run("touch", "/run/hang").mustSucceed();
            pair.awaitPageOf(FIRST, pair.bob);
            pair.alice.run("rm", "/run/hang").mustSucceed();
            pair.awaitPageOf(FIRST, pair.alice);

            pair.lab.await(
                    "nothing of it is left",
                    () -> pair.alice.run("pgrep", "-f", "sleep 4567").exit() == 1);
        }
    }
}
