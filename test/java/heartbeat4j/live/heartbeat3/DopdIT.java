package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** dopd and drbd-peer-outdater with a mock drbdadm, also paired with Debian's programs. */
@LabTest
class DopdIT {
  private static final String DIRECTORY = "/usr/libexec/heartbeat";
  private static final String OUTDATER = DIRECTORY + "/drbd-peer-outdater";
  private static final String SOCKET = "/run/heartbeat/dopd/outdater";

  /**
   * The resource name selects the result. "slow" waits for an exit code in a file. The second
   * volume stays up to date while the file "connected" exists.
   */
  private static final String DRBDADM =
      """
      #!/bin/sh
      if [ "$1" = dstate ]; then
          [ "$2" = newer ] && echo UpToDate/Outdated || echo Outdated/DUnknown
          [ ! -e /run/mock/connected ] || echo UpToDate/UpToDate
          exit 0
      fi
      echo "$(id -un) $*" >>/run/mock/calls
      case $2 in
      exit*) exit "${2#exit}" ;;
      killed) kill -9 $$ ;;
      slow)
          code=/run/mock/code$(grep -c slow /run/mock/calls)
          until [ -s "$code" ]; do sleep 0.05; done
          exit "$(cat "$code")" ;;
      esac
      """;

  private static Cluster start(Pair pair, String format) {
    Cluster cluster =
        Cluster.build(
            pair,
            "off",
            1,
            "msgfmt " + format,
            "apiauth dopd gid=haclient uid=hacluster",
            "respawn hacluster " + DIRECTORY + "/dopd");
    try {
      for (LabHost host : cluster.lab.hosts()) {
        install(host);
        host.startDaemon();
      }
      for (LabHost host : cluster.lab.hosts()) {
        cluster.lab.await(
            "dopd listens on " + host.name(), () -> host.run("test", "-S", SOCKET).exit() == 0);
      }
      cluster.lab.await(
          "the nodes see each other",
          () ->
              cluster.primary.statusOf(cluster.secondary).equals("active")
                  && cluster.secondary.statusOf(cluster.primary).equals("active"));
      return cluster;
    } catch (Throwable e) {
      cluster.close();
      throw e;
    }
  }

  /** All mounts are private to the host. */
  private static void install(LabHost host) {
    host.write("ha.d/haresources", "rw-r--r--", "");
    host.write("ha.d/mock/drbdadm", "rwxr-xr-x", DRBDADM);
    shell(host, "mkdir -m 777 /run/mock; mount --bind /etc/ha.d/mock /usr/local/sbin");
    String path = "PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin";
    host.setDaemon(List.of("env", path, host.program().daemon(), "-f"));
    if (host.program() == Program.HEARTBEAT4J) {
      Path libexec = Program.HOME.toAbsolutePath().resolve("libexec");
      shell(host, "mount -t tmpfs -o mode=755 tmpfs " + DIRECTORY);
      host.run("cp", "-r", libexec + "/.", DIRECTORY).mustSucceed();
      // As after a fresh installation.
      shell(host, "rmdir /run/heartbeat/dopd; chown root:root /run/heartbeat");
    }
  }

  private static void shell(LabHost host, String line) {
    host.run("sh", "-ec", line).mustSucceed();
  }

  private static int outdate(LabHost host, String peer, String resource) {
    return host.run("env", "DRBD_PEER=" + peer, "DRBD_RESOURCE=" + resource, OUTDATER).exit();
  }

  private static List<String> calls(LabHost host) {
    return host.run("sh", "-c", "cat /run/mock/calls 2>/dev/null").text().lines().toList();
  }

  /** A request that dopd refuses locally: once it returns, earlier callers have been served. */
  private static void assertOwnNameIsRefused(LabHost host) {
    assertEquals(5, outdate(host, host.name(), "exit0"));
  }

  @ParameterizedTest
  @Pairs({Pair.HEARTBEAT4J_PRIMARY, Pair.BOTH_HEARTBEAT4J})
  void requestsGetTheirOwnReplyAndTheExitCodesOfHeartbeat(Pair pair) {
    try (Cluster cluster = start(pair, pair == Pair.BOTH_HEARTBEAT4J ? "netstring" : "classic")) {
      lateReplyDoesNotAnswerTheNextRequest(cluster, pair);
      shell(cluster.secondary, "rm /run/mock/calls /run/mock/code1 /run/mock/code2");
      exitCodesAreThoseOfHeartbeat(cluster);
    }
  }

  private static void lateReplyDoesNotAnswerTheNextRequest(Cluster cluster, Pair pair) {
    LabHost host = cluster.primary;
    assertEquals(5, host.run(OUTDATER, "-t1", "-p", "secondary", "-r", "slow").exit());
    assertOwnNameIsRefused(host);
    request(cluster, "second");
    cluster.lab.await("the second request is pending", () -> connections(host) == 1);
    assertOwnNameIsRefused(host);

    // The abandoned request succeeds, and by the second one the peer is primary.
    shell(cluster.secondary, "echo 0 >/run/mock/code1; echo 17 >/run/mock/code2");

    // Debian's replies carry no request id: two that disagree are a failure.
    String code = result(cluster, "second");
    assertTrue(code.matches(pair == Pair.BOTH_HEARTBEAT4J ? "6" : "6|20"), code);
    assertEquals(4, outdate(host, "SECONDARY", "exit0"));
  }

  private static void exitCodesAreThoseOfHeartbeat(Cluster cluster) {
    LabHost host = cluster.primary;
    LabHost peer = cluster.secondary;

    assertEquals(4, outdate(host, "secondary", "exit0"), cluster.lab::diagnostics);
    assertEquals(List.of("hacluster outdate exit0"), calls(peer));
    assertEquals(3, outdate(host, "secondary", "exit5"));
    assertEquals(6, outdate(host, "secondary", "exit17"));
    assertEquals(20, outdate(host, "secondary", "exit4"));
    assertEquals(20, outdate(host, "secondary", "killed"));
    assertEquals(5, outdate(host, "unknown", "exit0"));
    assertOwnNameIsRefused(host);
    assertEquals(4, host.run(OUTDATER, "-t5", "-p", "secondary", "-r", "exit0").exit());
    assertEquals(1, host.run(OUTDATER, "-r", "exit0").exit());
    assertEquals(0, host.run(OUTDATER, "-h").exit());

    request(cluster, "first");
    cluster.lab.await("drbdadm runs", () -> calls(peer).getLast().endsWith("slow"));
    assertEquals(21, outdate(host, "secondary", "slow"));
    shell(peer, "echo 0 >/run/mock/code1");
    assertEquals("4", result(cluster, "first"));

    assertEquals(5, host.run(OUTDATER, "-t1", "-p", "secondary", "-r", "slow").exit());
    assertEquals(List.of(), calls(host));

    // Only one request in this direction: Debian's dopd crashes when its caller hangs up.
    shell(peer, "echo 0 >/run/mock/code2");
    assertEquals(4, outdate(peer, "primary", "exit0"));
    assertEquals(List.of("hacluster outdate exit0"), calls(host));
  }

  @Test
  void successIsReportedOnlyIfThePeerWasOutdated() {
    try (Cluster cluster = start(Pair.BOTH_HEARTBEAT4J, "classic")) {
      theOnlyCurrentCopyIsNeverOutdated(cluster);
      invalidNamesAreRejected(cluster);
      lateReplyDoesNotAnswerTheNextRequest(cluster, Pair.BOTH_HEARTBEAT4J);
      successWaitsForEveryVolume(cluster);
      deadPeerAndMissingDopdAreFailures(cluster);
    }
  }

  private static void theOnlyCurrentCopyIsNeverOutdated(Cluster cluster) {
    assertEquals(6, outdate(cluster.primary, "secondary", "newer"));
    assertEquals(List.of(), calls(cluster.secondary));
  }

  private static void invalidNamesAreRejected(Cluster cluster) {
    LabHost host = cluster.primary;
    for (String name : List.of("", "two words", "--help")) {
      assertEquals(20, outdate(host, "secondary", name), name);
    }
    assertEquals(List.of(), calls(cluster.secondary));
  }

  private static void successWaitsForEveryVolume(Cluster cluster) {
    LabHost peer = cluster.secondary;
    shell(peer, "touch /run/mock/connected");
    assertEquals(20, outdate(cluster.primary, "secondary", "exit0"));

    int earlier = calls(peer).size();
    cluster.primary.runInBackground(
        "result", "sh", "-c", OUTDATER + " -p secondary -r r0; echo $?");
    cluster.lab.await("dopd tries again", () -> calls(peer).size() > earlier + 1);
    assertEquals("", cluster.primary.log("result"));
    shell(peer, "rm /run/mock/connected");

    assertEquals("4", result(cluster, "result"));
  }

  private static void deadPeerAndMissingDopdAreFailures(Cluster cluster) {
    LabHost host = cluster.primary;
    cluster.secondary.powerCut();
    cluster.lab.await("it is dead", () -> host.statusOf(cluster.secondary).equals("dead"));
    Shell.Output dead = host.run(OUTDATER, "-p", "secondary", "-r", "exit0");
    assertEquals(5, dead.exit());
    assertFalse(dead.text().contains(ProductText.DOPD_TIMED_OUT.text()), dead::text);

    host.command("heartbeat", "-k").mustSucceed();
    assertEquals(5, outdate(host, "secondary", "exit0"));
  }

  /** Asks in the background for the resource "slow" to be outdated. */
  private static void request(Cluster cluster, String log) {
    cluster.primary.runInBackground(log, "sh", "-c", OUTDATER + " -p secondary -r slow; echo $?");
  }

  private static String result(Cluster cluster, String log) {
    cluster.lab.await("it has returned", () -> cluster.primary.log(log).endsWith("\n"));
    return cluster.primary.log(log).strip();
  }

  private static long connections(LabHost host) {
    return host.run("ss", "-Hx", "src", SOCKET).text().lines().count();
  }
}
