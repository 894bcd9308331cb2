package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Interop;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Compares the cl_status of Heartbeat 3 with that of heartbeat4j, against either daemon. Standard
 * output, standard error and exit code must match for every sub-command in each cluster state.
 */
@LabTest
@Order(2)
class ClStatusIT {
  /** Runs a program for each line of standard input and prints what came of it. */
  private static final String RUN_TABLE =
      """
      while IFS= read -r row; do
          echo "### $row"
          $0 $row 2>/run/cl_status.err; code=$?
          echo "--- err"; cat /run/cl_status.err; echo "--- exit $code"
      done
      """;

  private static final Pattern LOG_HEAD =
      Pattern.compile("(?m)^\\w{3} \\d\\d [\\d:]{8} \\S+ cl_status: \\[\\d+]: ");

  /**
   * Hosts share /tmp and have the same process ids, so their JVMs' perf data files would collide.
   */
  private static final String NO_PERF_DATA = "-XX:-UsePerfData";

  /** A JAVA_HOME whose java command only prints that it was started. */
  private static final String NO_JAVA = "/var/lib/heartbeat/java";

  private static final List<String> UP =
      List.of(
          "",
          "-h",
          "-h extra",
          "hbstatus",
          "hbstatus -m",
          "hbstatus -v",
          "hbstatus -m -v",
          "hbstatus -x -v",
          "hbstatus extra",
          "listnodes",
          "listnodes -n",
          "listnodes -p",
          "listnodes -n -p",
          "listnodes -m",
          "listnodes -v",
          "listnodes -mv",
          "listnodes -x",
          "listnodes extra",
          "nodestatus primary",
          "nodestatus SECONDARY",
          "nodestatus -m SECONDARY",
          "nodestatus secondary -m",
          "nodestatus secondary extra",
          "nodestatus nosuch",
          "nodestatus",
          "nodestatus -z secondary",
          "nodetype secondary",
          "nodetype -m secondary",
          "nodetype nosuch",
          "nodetype",
          "nodeweight secondary",
          "nodeweight -m secondary",
          "nodeweight nosuch",
          "nodeweight",
          "nodesite secondary",
          "nodesite -m secondary",
          "nodesite nosuch",
          "nodesite",
          "listhblinks secondary",
          "listhblinks -m secondary",
          "listhblinks -v secondary",
          "listhblinks primary",
          "listhblinks nosuch",
          "listhblinks",
          "listhblinks -q primary",
          "hblinkstatus secondary eth0",
          "hblinkstatus -m secondary eth1",
          "hblinkstatus secondary eth9",
          "hblinkstatus nosuch eth0",
          "hblinkstatus secondary",
          "clientstatus primary nosuch 4000",
          "clientstatus -m primary nosuch 4000",
          "clientstatus secondary nosuch 4000",
          "clientstatus nosuch nosuch 4000",
          "clientstatus secondary",
          "rscstatus",
          "rscstatus -m",
          "rscstatus -q",
          "hbparameter -p deadtime",
          "hbparameter -m -p keepalive",
          "hbparameter -pinitdead",
          "hbparameter -p auto_failback",
          "hbparameter -p udpport",
          "hbparameter -p crm",
          "hbparameter -p pacemaker",
          "hbparameter -p hbversion",
          "hbparameter -p nosuch",
          "hbparameter deadtime",
          "hbparameter -p",
          "test",
          "test -x",
          "bogus",
          "nodestatusx");

  private static final List<String> PEER_DEAD =
      List.of(
          "nodestatus secondary",
          "nodestatus -m secondary",
          "listnodes -v",
          "listhblinks -v secondary",
          "hblinkstatus secondary eth0",
          "hblinkstatus -m secondary eth0",
          "clientstatus secondary nosuch 4000",
          "nodetype secondary",
          "rscstatus",
          "rscstatus -m");

  private static final List<String> STOPPED =
      List.of(
          "hbstatus",
          "hbstatus -m",
          "hbstatus -v",
          "rscstatus",
          "nodestatus",
          "listnodes -x",
          "bogus");

  @ParameterizedTest
  @Pairs
  void bothImplementationsPrintTheSameForTheSameDaemon(Pair pair) {
    try (Cluster cluster = Cluster.build(pair, "off", 2).startAndAwaitGroups()) {
      LabHost primary = cluster.primary;
      assertSame(primary, UP);
      if (pair == Pair.BOTH_HEARTBEAT4J) {
        Predicate<String> usage = row -> row.isEmpty() || row.startsWith("-");
        assertSameWithoutJava(primary, UP.stream().filter(usage.negate()).toList());
      }
      assertOthersAreRefused(primary);
      Shell.Output named =
          primary.run(
              java(),
              NO_PERF_DATA,
              "-cp",
              classPath(),
              "heartbeat4j.daemon.control.clientapi.SignOnMain",
              "mon");
      assertTrue(named.text().contains("|info=no default client auth|"), named::text);
      Interop.recordPass(AcceptanceRow.UNAUTHORISED_CLIENT, pair);

      cluster.secondary.kill();
      cluster.awaitAll(primary);
      assertSame(primary, PEER_DEAD);
      Interop.recordPass(AcceptanceRow.CL_STATUS, pair);
      Interop.recordPass(AcceptanceRow.CL_STATUS_OF_EITHER_PROGRAM, pair);

      primary.pause();
      assertSame(primary, List.of("rscstatus"));
      assertEquals(12, runHeartbeat3ClStatus(primary, "rscstatus").exit());
      primary.resume();

      primary.kill();
      assertSame(primary, STOPPED);
    }
  }

  private static void assertSame(LabHost host, List<String> rows) {
    String theirs = heartbeat3Output(host, rows);
    String ours =
        table(
            host,
            rows,
            java(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            NO_PERF_DATA,
            "-cp",
            classPath(),
            "heartbeat4j.tools.ClStatusTable");
    assertSame(rows, theirs, ours);
  }

  /**
   * The heartbeat4j daemon produces the output for the installed command, which then starts no JVM.
   */
  private static void assertSameWithoutJava(LabHost host, List<String> rows) {
    host.write("lib/java/release", "rw-r--r--", "JAVA_VERSION=\"99\"\n");
    host.write("lib/java/bin/java", "rwxr-xr-x", "#!/bin/sh\necho a Java was started\n");
    String ours =
        table(
            host,
            rows,
            "env",
            "JAVA_HOME=" + NO_JAVA,
            "/bin/sh",
            "-c",
            RUN_TABLE,
            Program.HEARTBEAT4J.command("cl_status"));
    assertSame(rows, heartbeat3Output(host, rows), ours);
  }

  private static String heartbeat3Output(LabHost host, List<String> rows) {
    return table(host, rows, "/bin/sh", "-c", RUN_TABLE, "/usr/bin/cl_status");
  }

  private static void assertSame(List<String> rows, String theirs, String ours) {
    List<String> theirRows = List.of(theirs.split("(?m)^### "));
    List<String> ourRows = List.of(ours.split("(?m)^### "));
    assertEquals(rows.size() + 1, theirRows.size(), theirs);
    assertEquals(rows.size() + 1, ourRows.size(), ours);
    for (int i = 0; i < theirRows.size(); i++) {
      assertEquals(theirRows.get(i), ourRows.get(i));
    }
  }

  private static String java() {
    return ProcessHandle.current().info().command().orElseThrow();
  }

  /** The entries are absolute, because the host's programs run in another directory. */
  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(":"))
        .map(entry -> Path.of(entry).toAbsolutePath().toString())
        .collect(Collectors.joining(":"));
  }

  private static String table(LabHost host, List<String> rows, String... program) {
    String input = String.join("\n", rows) + "\n";
    host.write("lib/rows", "rw-r--r--", input);
    String[] command = new String[program.length + 4];
    command[0] = "sh";
    command[1] = "-c";
    command[2] = "exec \"$@\" </var/lib/heartbeat/rows";
    command[3] = "sh";
    System.arraycopy(program, 0, command, 4, program.length);
    String text = host.run(command).text();
    return LOG_HEAD.matcher(text).replaceAll("");
  }

  /** As an ordinary user, with a copy of Heartbeat's program that is not set-group-id. */
  private static void assertOthersAreRefused(LabHost host) {
    host.run("sh", "-c", "cp /usr/bin/cl_status /run/cl_status && chmod 755 /run/cl_status")
        .mustSucceed();
    String refused = "Heartbeat is apparently running on this machine, but refuses my connection\n";
    Shell.Output verbose = asNobody(host, "/run/cl_status", "hbstatus", "-v");
    assertEquals(refused + "(client failed authorization)\n", verbose.text());
    assertEquals(0, verbose.exit());
    Shell.Output resources = asNobody(host, "/run/cl_status", "rscstatus");
    assertEquals(1, resources.exit());
    assertTrue(
        resources.text().endsWith("ERROR: REASON: client failed authorization\n"), resources::text);

    // The bundled cl_status is a script and cannot be set-group-id, but heartbeat4j still
    // answers it. The build directory may be inaccessible to other users.
    host.run("mount", "--mkdir", "--bind", Program.HOME.toAbsolutePath().toString(), "/run/built")
        .mustSucceed();
    Shell.Output ours = asNobody(host, "/run/built/bin/cl_status", "hbstatus", "-v");
    if (host.program() == Program.HEARTBEAT3) {
      assertEquals(verbose.text(), ours.text());
    } else {
      assertTrue(ours.text().startsWith("version:\t"), ours::text);
    }
    assertEquals(0, ours.exit());
  }

  private static Shell.Output asNobody(LabHost host, String... command) {
    String[] words = new String[command.length + 4];
    words[0] = "setpriv";
    words[1] = "--reuid=65534";
    words[2] = "--regid=65534";
    words[3] = "--clear-groups";
    System.arraycopy(command, 0, words, 4, command.length);
    return host.run(words);
  }

  private static Shell.Output runHeartbeat3ClStatus(LabHost host, String... arguments) {
    String[] words = new String[arguments.length + 1];
    words[0] = "/usr/bin/cl_status";
    System.arraycopy(arguments, 0, words, 1, arguments.length);
    return host.run(words);
  }
}
