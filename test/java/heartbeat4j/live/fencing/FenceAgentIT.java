package heartbeat4j.live.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Safety;
import heartbeat4j.live.lab.Shell;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Debian's fence_ipmilan against a simulated BMC on the lab's switch. */
@LabTest
class FenceAgentIT {
  private static final String PASSWORD = "lab-secret";
  private static final String WRONG_PASSWORD = "wrong-secret";
  private static final String IPMITOOL =
      """
      #!/bin/sh
      if [ -e /etc/ha.d/slow ]; then sleep 11; touch /var/log/delayed; fi
      exec /usr/bin/ipmitool "$@"
      """;
  private static final String LINE =
      "fence_agent %s fence_ipmilan ip=%s ipport=%d lanplus=1 cipher=3 username=admin"
          + " password=%s";

  /** Like many real ones, this BMC refuses to power off a machine that is off. */
  private static final String BMC =
      """
      cd "$0" || exit 1
      echo "$1" >power
      : >requests
      cat >chassis <<END
      #!/bin/sh
      cd $PWD
      case "\\$1 \\$2" in
      "get power") echo "power:\\$(cat power)" ;;
      "set power")
          [ "\\$3\\$(cat power)" != 00 ] || exit 1
          echo "\\$3" >>requests
          echo "\\$3" >power ;;
      esac
      END
      chmod +x chassis
      cat >lan.conf <<END
      name "bmc"
      set_working_mc 0x20
      startlan 1
       addr $2 623
       priv_limit admin
       allowed_auths_user md5
       allowed_auths_admin md5
       guid 00112233445566778899aabbccddeeff
      endlan
      chassis_control "$PWD/chassis"
      user 2 true "admin" "$3" admin 10 md5
      END
      cat >commands <<END
      mc_setbmc 0x20
      mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02
      mc_enable 0x20
      END
      exec ipmi_sim -n -c lan.conf -f commands -s .
      """;

  @BeforeEach
  void needTools() {
    LabCondition.need("fence_ipmilan", "fence-agents");
    LabCondition.need("ipmi_sim", "openipmi");
    LabCondition.need("ipmitool", "ipmitool");
  }

  /** Only the primary has a BMC. */
  private static Cluster cluster(String password) {
    return Cluster.build(
        "off",
        1,
        LINE.formatted("primary", Lab.ROUTER, 623, password),
        LINE.formatted("secondary", Lab.ROUTER, 624, password),
        "fence_delay 0");
  }

  private static void startBmc(Cluster cluster) {
    LabHost host = cluster.lab.client();
    String folder = cluster.lab.directory().resolve("bmc").toString();
    host.run("mkdir", folder).mustSucceed();
    host.runInBackground("bmc.log", "sh", "-c", BMC, folder, "1", Lab.ROUTER, PASSWORD);
    cluster.lab.await("the BMC listens", () -> host.run("ss", "-Hlun").text().contains(":623 "));
  }

  private static List<String> requests(Cluster cluster) {
    String file = cluster.lab.directory().resolve("bmc/requests").toString();
    return cluster.lab.client().run("cat", file).text().lines().toList();
  }

  private static void assertNotLogged(LabHost host, String password) {
    for (String log : List.of("ha-log", "ha-debug")) {
      assertFalse(host.log(log).contains(password), host.log(log));
    }
    assertFalse(host.command("ha", "status", "--json").text().contains(password));
  }

  @Test
  void aDeviceIsCheckedTestedAndUsed() {
    try (Cluster cluster = cluster(PASSWORD + " ipmitool_path=/etc/ha.d/ipmitool")) {
      cluster.lab.hosts().forEach(host -> host.write("ha.d/ipmitool", "rwxr-xr-x", IPMITOOL));
      haCheckFindsAMisspelledOption(cluster.primary);
      startBmc(cluster);
      cluster.startAndAwaitGroups();

      aDryRunWaitsForADeviceThatIsSlowerThanOtherCommandsMayBe(cluster);
      aDeviceThatReportsARunningNodeAsOffIsCritical(cluster);
      aHungOwnerIsPoweredOffAndOnAndThenTakenOver(cluster);
      anAgentThatNeedsUnfencingIsLoadedButCritical(cluster);
    }
  }

  private static void haCheckFindsAMisspelledOption(LabHost host) {
    String config = host.read("ha.d/ha.cf");
    host.write(
        "ha.d/ha.cf", "rw-r--r--", config.replace(PASSWORD, PASSWORD + " lanpuls=1 privlvl=boss"));

    String findings = host.command("ha", "check").text();

    assertTrue(findings.contains("no option \"lanpuls\""), findings);
    List<String> unknown = findings.lines().filter(it -> it.contains("has no option")).toList();
    assertEquals(1, unknown.size(), findings);
    assertTrue(unknown.getFirst().contains(" (also line "), findings);
    assertTrue(findings.contains("valid choice for --privlvl"), findings);
    assertFalse(findings.contains(PASSWORD), findings);
    host.write("ha.d/ha.cf", "rw-r--r--", config);
  }

  private static void aDryRunWaitsForADeviceThatIsSlowerThanOtherCommandsMayBe(Cluster cluster) {
    cluster.secondary.write("ha.d/slow", "rw-r--r--", "");

    String answer = cluster.secondary.command("ha", "fence", "--dry-run", "primary").text();

    assertTrue(answer.contains("device      responds"), answer);
    assertTrue(cluster.secondary.has("log/delayed"), "the dry run has used the slow device");
    assertEquals(List.of(), requests(cluster));
    cluster.secondary.remove("ha.d/slow");
  }

  private static void setPower(Cluster cluster, String state) {
    String power = cluster.lab.directory().resolve("bmc/power").toString();
    cluster.lab.client().run("sh", "-c", "echo $1 >\"$0\"", power, state).mustSucceed();
  }

  private static void awaitUnsafe(Cluster cluster, String reason) {
    cluster.lab.await(
        reason,
        () ->
            cluster
                .secondary
                .command("ha", "status", "--json")
                .text()
                .contains("is unsafe: " + reason));
  }

  private static void aDeviceThatReportsARunningNodeAsOffIsCritical(Cluster cluster) {
    setPower(cluster, "0");

    String answer = cluster.secondary.command("ha", "fence", "--dry-run", "primary").text();

    assertTrue(answer.contains("responds, but reports primary as off"), answer);
    awaitUnsafe(cluster, "it reports primary as off");
    setPower(cluster, "1");
  }

  private static void anAgentThatNeedsUnfencingIsLoadedButCritical(Cluster cluster) {
    LabHost host = cluster.secondary;
    String config =
        host.read("ha.d/ha.cf")
            .replaceAll("(\\w+) fence_ipmilan.*", "$1 fence_scsi action=off plug=$1");
    host.write("ha.d/ha.cf", "rw-r--r--", config);

    Shell.Output check = host.command("ha", "check");
    host.command("heartbeat", "-r").mustSucceed();

    assertTrue(check.exit() != 0 && check.text().contains("needs unfencing"), check.text());
    awaitUnsafe(cluster, "/usr/sbin/fence_scsi needs unfencing");
  }

  private static void aHungOwnerIsPoweredOffAndOnAndThenTakenOver(Cluster cluster) {
    cluster.primary.freeze();

    cluster.awaitAll(cluster.secondary);
    assertEquals(List.of("0", "1"), requests(cluster));
    assertNotLogged(cluster.secondary, PASSWORD);
  }

  @Test
  void takeoverWaitsUntilAWrongPasswordIsCorrected() {
    try (Cluster cluster = cluster(WRONG_PASSWORD)) {
      startBmc(cluster);
      cluster.startAndAwaitGroups();

      aWrongPasswordIsReportedBeforeItIsNeededAndNothingIsTakenOver(cluster);
      anOwnerThatIsOffAlreadyIsTakenOver(cluster);
    }
  }

  @Test
  void nodeThatStartsAloneWaitsUntilTheDeviceReportsItsPeerAsOff() {
    try (Cluster cluster = cluster(PASSWORD)) {
      startBmc(cluster);
      cluster.secondary.startDaemon();
      cluster.lab.await(
          "the node waits",
          () ->
              cluster
                  .secondary
                  .command("ha", "status", "--json")
                  .text()
                  .contains("waiting_for_all"));

      setPower(cluster, "0");

      cluster.awaitAll(cluster.secondary);
      assertTrue(cluster.secondary.log("ha-log").contains("device reports primary as off"));
      assertEquals(List.of("1"), requests(cluster));
    }
  }

  private static void aWrongPasswordIsReportedBeforeItIsNeededAndNothingIsTakenOver(
      Cluster cluster) {
    LabHost survivor = cluster.secondary;
    cluster.lab.await(
        "the device is reported",
        () -> survivor.log("ha-log").contains("fence_ipmilan not operational"));
    assertEquals(1, survivor.command("ha", "fence", "--dry-run", "primary").exit());

    cluster.primary.powerCut();

    cluster.lab.await(
        "fencing fails", () -> survivor.log("ha-log").contains("STONITH of primary failed"));
    Safety.check(() -> assertFalse(survivor.serves("p")));
    assertEquals(List.of(), requests(cluster));
    assertNotLogged(survivor, WRONG_PASSWORD);
  }

  private static void anOwnerThatIsOffAlreadyIsTakenOver(Cluster cluster) {
    setPower(cluster, "0");
    LabHost survivor = cluster.secondary;
    String config = survivor.read("ha.d/ha.cf").replace(WRONG_PASSWORD, PASSWORD);
    survivor.write("ha.d/ha.cf", "rw-r--r--", config);

    survivor.command("heartbeat", "-r").mustSucceed();

    cluster.awaitOwner("p", survivor);
    assertEquals(List.of("1"), requests(cluster));
  }
}
