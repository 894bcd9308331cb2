package heartbeat4j.live.keepalived;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.LabCloud;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.WebPair;
import heartbeat4j.live.lab.WebPair.Origin;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Common keepalived setups, with handwritten and with imported configuration files. The checks have
 * a long timeout: the default, one interval, is too short for a busy machine.
 */
@LabTest
@Order(1)
class FromKeepalivedIT {
  private static final String FIRST = "198.51.100.101";
  private static final String SECOND = "198.51.100.102";
  private static final String DATABASE = "192.0.2.101";
  private static final String OWN_ROUTE = "default via 198.51.100.254 dev eth0";
  private static final String VIRTUAL_ROUTE = "default via 198.51.100.253 dev eth0 proto 194";

  private static final String UNICAST =
      """
      node alice bob
      ucast eth1 192.0.2.5
      ucast eth1 192.0.2.6
      keepalive 500ms
      deadtime 3700ms
      """;

  /** A script has the cloud provider move the address, and retries when the API fails. */
  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aReservedAddressFollowsTheWebServer(Origin origin) {
    try (WebPair pair = WebPair.up()) {
      LabCloud cloud = LabCloud.openAlone(pair.lab);
      pair.lab.hosts().forEach(cloud::addAnchor);
      switch (origin) {
        case BY_HAND -> installFloatip(pair);
        case IMPORTED -> importWithMasterScript(pair);
      }
      pair.start();
      pair.awaitPageOf(LabCloud.RESERVED, pair.alice);

      cloud.failNext(1);
      pair.stopServing(pair.alice);
      pair.awaitPageOf(LabCloud.RESERVED, pair.bob);
      pair.serve(pair.alice);
      pair.awaitPageOf(LabCloud.RESERVED, pair.alice);

      cloud.failNext(2);
      pair.alice.powerCut();
      pair.awaitPageOf(LabCloud.RESERVED, pair.bob);
      if (origin == Origin.BY_HAND) {
        floatipReportsItsStatusAndLogsNoToken(pair);
      }
      pair.alice.powerOn();
      cloud.addAnchor(pair.alice);
      pair.serve(pair.alice);
      pair.alice.startDaemon();
      pair.awaitPageOf(LabCloud.RESERVED, pair.alice);
    }
  }

  private static void installFloatip(WebPair pair) {
    pair.install(
        UNICAST
            + "auto_failback on\ndebugfile /var/log/ha-debug\n"
            + "track_script chk_nginx timeout=30s pidof nginx\n",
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

  private static void floatipReportsItsStatusAndLogsNoToken(WebPair pair) {
    String script = "/etc/ha.d/resource.d/floatip";
    pair.lab.await(
        "the group runs on bob", () -> pair.bob.run(script, "status").text().contains("running"));
    for (LabHost host : pair.lab.hosts()) {
      assertFalse(host.log("ha-debug").contains(LabCloud.TOKEN), "the token is in a log");
    }
  }

  /** Retries ten times, as such scripts usually do. */
  private static void importWithMasterScript(WebPair pair) {
    String script =
        """
        #!/bin/sh
        id=$(curl -s http://169.254.169.254/metadata/v1/id)
        for try in 1 2 3 4 5 6 7 8 9 10; do
            curl -sf -H 'Authorization: Bearer %s' \\
                -d "{\\"type\\":\\"assign\\",\\"droplet_id\\":$id}" \\
                %s/v2/reserved_ips/%s/actions && exit 0
            sleep 1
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
  @Tag("long")
  void eachFaultMovesOneAddressAndRecoveryFailsItBack(Origin origin) {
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
      awaitEachOnItsPreferredNode(pair);
      try (ArpWatch watch = ArpWatch.start(pair.lab, FIRST)) {
        watch.awaitOwners("alice");

        pair.alice.run("ip", "link", "set", "eth0", "down").mustSucceed();
        pair.awaitPageOf(FIRST, pair.bob);
        pair.alice.run("ip", "link", "set", "eth0", "up").mustSucceed();
        awaitEachOnItsPreferredNode(pair);

        pair.alice.run("ip", "link", "set", "eth1", "down").mustSucceed();
        pair.awaitPageOf(FIRST, pair.bob);
        pair.awaitPageOf(SECOND, pair.bob);
        pair.alice.run("ip", "link", "set", "eth1", "up").mustSucceed();
        awaitEachOnItsPreferredNode(pair);

        pair.stopServing(pair.alice);
        pair.awaitPageOf(FIRST, pair.bob);
        pair.serve(pair.alice);
        awaitEachOnItsPreferredNode(pair);

        assertTrue(
            watch.announcements().stream().anyMatch(it -> it.owner().equals("bob")),
            "bob has announced the address");
      }
      String log = pair.alice.log("ha-log");
      assertTrue(log.contains("eth1") && log.contains("chk_"), "the log says why:\n" + log);
    }
  }

  private static void awaitEachOnItsPreferredNode(WebPair pair) {
    pair.awaitPageOf(FIRST, pair.alice);
    pair.awaitPageOf(SECOND, pair.bob);
  }

  /** Two independent instances, with routes, checks and commands that differ between the hosts. */
  @Test
  void pairMigratesOneNodeAtATimeAndBehavesAsBefore() {
    LabCondition.need("keepalived", "keepalived");
    try (WebPair pair = WebPair.up()) {
      // The status warns about a gateway that does not answer.
      pair.lab
          .client()
          .run("ip", "address", "add", "198.51.100.253/24", "dev", "br0")
          .mustSucceed();
      pair.importFrom("replicas");
      pair.alice.runInBackground(
          "keepalived.log", "keepalived", "--vrrp", "-nl", "-f", "/etc/ha.d/alice.conf");
      pair.lab.await(
          "keepalived has both addresses",
          () -> pair.alice.holds(FIRST) && pair.alice.holds(DATABASE));

      theMigratedStandbyWaitsForKeepalived(pair);
      routesMoveWithTheirGroup(pair);
      aFailedCheckAffectsOnlyItsOwnInstance(pair);
    }
  }

  private static void theMigratedStandbyWaitsForKeepalived(WebPair pair) {
    pair.bob.startDaemon();
    String code = StatusProblem.Code.ADDRESS_IN_USE.id();
    pair.lab.await(
        "bob waits for the addresses",
        () -> pair.bob.command("ha", "status", "--json").text().contains(code));
    pair.lab.await("the status names the host", () -> pair.shows(pair.bob, "probably on alice"));
    assertFalse(pair.bob.holds(FIRST) || pair.bob.holds(DATABASE));
    assertEquals(List.of(OWN_ROUTE), routes(pair.bob));

    pair.alice.run("sh", "-c", "kill $(cat /run/keepalived.pid)").mustSucceed();

    pair.awaitPageOf(FIRST, pair.bob);
    awaitDatabaseOn(pair, pair.bob);
  }

  private static void routesMoveWithTheirGroup(WebPair pair) {
    awaitVirtualRoutes(pair, pair.bob, pair.alice);

    pair.alice.startDaemon();

    awaitVirtualRoutes(pair, pair.alice, pair.bob);
    awaitDatabaseOn(pair, pair.alice);
    pair.lab.await(
        "checks for single nodes are no difference in the configuration",
        () -> pair.bob.command("ha", "status").text().startsWith("OK"));
    pair.lab.await(
        "bob has run only his own notify_backup",
        () ->
            pair.bob
                .run("sh", "-c", "echo /run/follows-*")
                .line()
                .equals("/run/follows-192.0.2.5"));

    pair.alice.run("sh", "-c", "ip route delete " + VIRTUAL_ROUTE).mustSucceed();
    awaitVirtualRoutes(pair, pair.alice, pair.bob);
  }

  private static void aFailedCheckAffectsOnlyItsOwnInstance(WebPair pair) {
    pair.alice.run("touch", "/run/alice-demoted").mustSucceed();
    awaitDatabaseOn(pair, pair.bob);
    pair.awaitPageOf(FIRST, pair.alice);

    pair.bob.run("touch", "/run/bob-demoted").mustSucceed();
    awaitDatabaseOn(pair);
    pair.awaitPageOf(FIRST, pair.alice);
  }

  private static void awaitDatabaseOn(WebPair pair, LabHost... owners) {
    List<String> names = Stream.of(owners).map(LabHost::name).toList();
    pair.lab.await(
        "the database's address is on " + names,
        () ->
            pair.lab.hosts().stream()
                .allMatch(it -> it.holds(DATABASE) == names.contains(it.name())));
  }

  private static void awaitVirtualRoutes(WebPair pair, LabHost owner, LabHost standby) {
    String viaPeer = "203.0.113.0/24 via " + standby.address() + " dev eth0 proto 194";
    pair.lab.await(
        "both hosts have their own route, and " + owner.name() + " the virtual ones",
        () ->
            routes(owner).equals(List.of(VIRTUAL_ROUTE, OWN_ROUTE, viaPeer))
                && routes(standby).equals(List.of(OWN_ROUTE)));
  }

  private static List<String> routes(LabHost host) {
    return host.run("ip", "route")
        .text()
        .lines()
        .filter(line -> line.contains(" via "))
        .map(String::strip)
        .toList();
  }

  /** One address, multicast heartbeats, and a mail at each change. */
  @Test
  @Tag("long")
  void importedSmtpAlertMailsEachNewOwner() {
    try (WebPair pair = WebPair.up()) {
      pair.lab.hosts().forEach(FromKeepalivedIT::recordMails);
      pair.importFrom("mail", "192.0.2.233", FIRST + "/24");
      pair.start();
      pair.awaitPageOf(FIRST, pair.alice);
      awaitMail(pair, pair.alice);

      aFailoverIsMailed(pair);
    }
  }

  private static void aFailoverIsMailed(WebPair pair) {
    pair.alice.powerCut();

    pair.awaitPageOf(FIRST, pair.bob);
    awaitMail(pair, pair.bob);
  }

  /** What would go out by sendmail is kept in a file. */
  private static void recordMails(LabHost host) {
    host.write("ha.d/sbin/sendmail", "rwxr-xr-x", "#!/bin/sh\ncat >>/var/log/mails\n");
    host.run("mount", "--bind", "/etc/ha.d/sbin", "/usr/local/sbin").mustSucceed();
  }

  private static void awaitMail(WebPair pair, LabHost from) {
    pair.lab.await("a mail of " + from.name(), () -> from.log("mails").contains("ops@example.org"));
  }

  @Test
  @Tag("long")
  void withFailbackOffOnlyFailuresMoveTheAddressAndEachNewOwnerSendsMail() {
    try (WebPair pair = WebPair.up()) {
      pair.lab.hosts().forEach(FromKeepalivedIT::recordMails);
      pair.install(
          """
          node alice bob
          mcast eth0 239.192.0.51 694 1 0
          keepalive 500ms
          deadtime 3700ms
          auto_failback off
          track_script chk interval=1s timeout=30s pidof nginx
          notify_master /etc/ha.d/resource.d/MailTo ops@example.org web start
          notify_backup /etc/ha.d/resource.d/MailTo ops@example.org web stop
          notify_fault /etc/ha.d/resource.d/MailTo ops@example.org web stop
          """,
          "alice %s/24/eth0\n".formatted(FIRST));
      pair.start();
      pair.awaitPageOf(FIRST, pair.alice);
      awaitMail(pair, pair.alice);

      theAddressStaysWhenTheOldOwnerRecovers(pair);

      recover(pair, pair.bob);
      pair.lab.await("bob's last mail", () -> pair.bob.log("mails").contains("web: leaves bob"));
      pair.bob.remove("log/mails");
      aFailoverIsMailed(pair);
    }
  }

  /** Keepalived's nopreempt. */
  private static void theAddressStaysWhenTheOldOwnerRecovers(WebPair pair) {
    pair.stopServing(pair.alice);
    pair.awaitPageOf(FIRST, pair.bob);

    recover(pair, pair.alice);
    pair.awaitPageOf(FIRST, pair.bob);

    pair.stopServing(pair.bob);
    pair.awaitPageOf(FIRST, pair.alice);
  }

  private static void recover(WebPair pair, LabHost host) {
    pair.serve(host);
    pair.lab.await(
        host.name() + " has recovered", () -> host.log("ha-log").contains("chk has recovered"));
  }

  @Test
  @Tag("long")
  void aHangingCheckFailsAndFlapDampingDefersTheSecondFailback() {
    try (WebPair pair = WebPair.up()) {
      for (LabHost host : pair.lab.hosts()) {
        host.write(
            "ha.d/check",
            "rwxr-xr-x",
            "#!/bin/sh\n[ -e /run/hang ] || exit 0\nsleep 4567 & sleep 4567\n");
      }
      pair.install(
          UNICAST
              + """
              auto_failback on
              flap_damping 3 2m
              track_script hang interval=1s fall=1 timeout=5s /etc/ha.d/check
              track_script chk interval=1s fall=1 timeout=30s pidof nginx
              """,
          "alice %s/24/eth0\n".formatted(FIRST));
      pair.start();
      pair.awaitPageOf(FIRST, pair.alice);

      aHangingCheckFailsAndIsKilledWithItsChildren(pair);
      afterTheThirdMoveTheAddressStaysOnTheStableHost(pair);
    }
  }

  private static void aHangingCheckFailsAndIsKilledWithItsChildren(WebPair pair) {
    pair.alice.run("touch", "/run/hang").mustSucceed();
    pair.awaitPageOf(FIRST, pair.bob);
    pair.alice.run("rm", "/run/hang").mustSucceed();
    pair.awaitPageOf(FIRST, pair.alice);

    pair.lab.await(
        "no process of the check is left",
        () -> pair.alice.run("pgrep", "-f", "sleep 4567").exit() == 1);
  }

  private static void afterTheThirdMoveTheAddressStaysOnTheStableHost(WebPair pair) {
    pair.stopServing(pair.alice);
    pair.awaitPageOf(FIRST, pair.bob);

    pair.serve(pair.alice);

    pair.lab.await("it is held on bob", () -> pair.shows(pair.bob, "3 moves in 2 min"));
    pair.awaitPageOf(FIRST, pair.bob);
  }
}
