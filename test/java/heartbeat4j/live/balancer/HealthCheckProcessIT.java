package heartbeat4j.live.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The process that runs the health checks is killed, stopped and flooded. */
@LabTest
@Tag("long")
class HealthCheckProcessIT {
  private static final String SERVER_DOWN = " tcp is down: ";
  private static final String READABLE = "rw-r--r--";
  private static final String DAEMON = "$(tr -d ' ' </run/heartbeat.pid)";
  private static final int FLOODING = 300;

  /** Starts one node, whose peer has the address of the real servers and runs no daemon. */
  static void start(LabHost alice, String services) {
    alice.write(
        "ha.d/ha.cf",
        READABLE,
        """
        node alice bob
        ucast eth0 198.51.100.6
        deadtime 4
        initdead 5
        auto_failback off
        logfile /var/log/ha-log
        """);
    alice.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 only-a-test\n");
    alice.write(
        "ha.d/haresources", READABLE, "alice 203.0.113.1/24/eth0 director::ldirectord.cf\n");
    alice.write("ha.d/ldirectord.cf", READABLE, services);
    // The package's own JVM, where it has been built.
    Path packaged = Path.of("target/runtime").toAbsolutePath();
    String java = Files.isDirectory(packaged) ? "JAVA_HOME=" + packaged : "--";
    alice.setDaemon(
        List.of("choom", "-n", "300", "--", "env", java, alice.program().daemon(), "-f"));
    alice.startDaemon();
  }

  private static String service(int port, String directives) {
    return "virtual=203.0.113.1:%d\n\treal=198.51.100.6:80 masq\n\tservice=http\n%s"
        .formatted(port, directives.indent(4));
  }

  /** The first child: a second one runs only for suspect servers. */
  private static String child(LabHost host) {
    return host.run("sh", "-c", "pgrep -o -P " + DAEMON + " -x java").line();
  }

  private static String shell(LabHost host, String line) {
    return host.run("sh", "-c", line).mustSucceed().line();
  }

  @Test
  void serversKeepTheirStateWhileTheProcessIsReplaced() throws IOException {
    AtomicBoolean healthy = new AtomicBoolean(true);
    AtomicInteger checks = new AtomicInteger();
    try (Lab lab = Lab.up(Pair.BOTH_HEARTBEAT4J, 1, "alice", "bob");
        ScriptedServers servers = new ScriptedServers(lab.host("bob"))) {
      LabHost alice = lab.host("alice");
      servers.tcp(
          80,
          (in, out) -> {
            ScriptedServers.path(in);
            out.send("HTTP/1.0 " + (healthy.get() ? 200 : 500) + " x\r\n\r\n");
            checks.incrementAndGet();
          });
      // Only the results of port 81 become stale, but on a busy machine they may time out.
      start(
          alice,
          service(80, "checkinterval=1\nchecktimeout=60")
              + service(81, "checkinterval=1\nchecktimeout=2"));
      awaitLogged(lab, alice, ":80 tcp is up: ");
      awaitLogged(lab, alice, ":81 tcp is up: ");
      String first = child(alice);
      assertEquals("300", shell(alice, "cat /proc/" + first + "/oom_score_adj"));
      assertEquals("TS 0", shell(alice, "echo $(ps -Lo cls=,ni= " + first + " | sort -u)"));
      assertEquals("VmLck: 0 kB", shell(alice, "echo $(grep Lck /proc/" + first + "/status)"));

      shell(alice, "kill -KILL " + first);
      awaitLogged(lab, alice, "(killed by signal 9)");
      int before = checks.get();
      lab.await("the checks go on", () -> checks.get() > before + 3);

      aStoppedProcessIsReplacedAndNoCheckTimesOut(lab, alice);
      assertFalse(alice.log("ha-log").contains(":80" + SERVER_DOWN), lab::diagnostics);

      healthy.set(false);
      awaitLogged(lab, alice, ":80" + SERVER_DOWN + "HTTP 500");

      String last = child(alice);
      shell(alice, "kill -KILL " + DAEMON);
      lab.await(
          "it has ended with the daemon",
          () -> alice.run("ps", "-o", "stat=", last).line().matches("|Z.*"));
    }
  }

  private static void aStoppedProcessIsReplacedAndNoCheckTimesOut(Lab lab, LabHost host) {
    shell(host, "kill -STOP " + child(host));
    int stopped = host.log("ha-log").length();

    awaitLogged(lab, host, "(no response for");
    lab.await(
        "results come", () -> host.log("ha-log").substring(stopped).contains("are current again"));

    String log = host.log("ha-log");
    assertTrue(log.contains("stale health check result for 198.51.100.6:80"), log);
    String whileStopped = log.substring(stopped, log.indexOf("(no response for", stopped));
    assertFalse(whileStopped.contains(SERVER_DOWN), log);
  }

  private static void awaitLogged(Lab lab, LabHost host, String text) {
    lab.await("the log has \"" + text + "\"", () -> host.log("ha-log").contains(text));
  }

  /** Together the pages are larger than the heap, and none ends before all have been sent. */
  @Test
  void largeSlowPagesGetTheirVerdicts() throws IOException {
    String page = "HTTP/1.0 200 OK\r\n\r\n" + "<p>some words of a page</p>\n".repeat(37_000);
    CountDownLatch sent = new CountDownLatch(FLOODING);
    StringBuilder file = new StringBuilder("checkinterval=600\nchecktimeout=80\n");
    for (int i = 0; i < FLOODING; i++) {
      file.append(service(1000 + i, "request=\"/%d\"\nreceive=\"the end\"".formatted(i)));
    }
    try (Lab lab = Lab.up(Pair.BOTH_HEARTBEAT4J, 1, "alice", "bob");
        ScriptedServers servers = new ScriptedServers(lab.host("bob"))) {
      LabHost alice = lab.host("alice");
      servers.tcp(
          80,
          (in, out) -> {
            String path = ScriptedServers.path(in);
            try {
              out.send(page);
            } finally {
              sent.countDown();
            }
            sent.await();
            out.send(path.endsWith("0") ? "an error" : "the end");
          });

      start(alice, file.toString());

      lab.await("all have a verdict", () -> count(alice, "the page") == FLOODING);
      assertEquals(FLOODING / 10, count(alice, "does not match"));
      assertFalse(
          alice.log("ha-log").contains(ProductText.CHECK_PROCESS_FAILED.text()), lab::diagnostics);
    }
  }

  private static long count(LabHost host, String text) {
    return BalancerLab.view(host).lines().filter(l -> l.contains(text)).count();
  }
}
