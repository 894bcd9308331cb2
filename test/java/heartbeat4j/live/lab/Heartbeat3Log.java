package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the log of a Heartbeat 3.0.6 node (C). Every complaint about the peer's packets or
 * messages counts as a defect of heartbeat4j, unless C logs the same with a C peer.
 */
public final class Heartbeat3Log {
  private static final Pattern COMPLAINT =
      Pattern.compile(
          "\\b(ERROR|CRIT)\\b|lost packet|\\bbad\\b|replay|unknown|Ignored standby"
              + "|Both machines own|malformed|invalid|not authenticated",
          Pattern.CASE_INSENSITIVE);

  /** Events of a test, each with the complaints that C then logs even with a C peer. */
  public enum Tolerated {
    /** A link was cut, or packets were dropped on purpose: C counts the lost packets. */
    LOSS("WARN: \\d+ lost packet\\(s\\) for \\["),
    /** The nodes declared each other dead and then became reachable again. */
    PARTITION(
        "CRIT: Late heartbeat: Node \\S+: interval \\d+ ms \\(> deadtime\\)",
        "CRIT: Cluster node \\S+ returning after partition",
        "ERROR: Both machines own (our|foreign) resources!",
        "ERROR: No one owns (our|foreign) resources!"),
    /** C was told to acquire nothing, so that it does not wait for a cancelled handover. */
    CANCELLED("ERROR: no resources to acquire"),
    /** A ping node answers again after deadping, which C treats as a late heartbeat. */
    PING_NODE_BACK("CRIT: Late heartbeat: Node [0-9.]+: interval"),
    /** The test gave C an invalid configuration file. */
    REFUSED_FILE(
        "ERROR: Heartbeat not started: configuration error",
        "ERROR: Configuration error, heartbeat not started",
        "ERROR: Bad nodename in /etc/ha.d/+haresources"),
    /** While the keys of two C nodes differ, it also rejects its own processes' messages. */
    KEYS(
        "ERROR: authtoken does not match",
        "ERROR: netstring authentication failed",
        "WARN: Invalid authentication \\[\\d+] in message",
        "ERROR: MSG(:|\\[)",
        "WARN: \\d+ lost packet\\(s\\) for \\["),
    /** C requested a retransmission of a packet that the peer no longer has. */
    FORGOTTEN("ERROR: Irretrievably lost packet: node "),
    /** The test made a resource script fail on this host. */
    SCRIPT(
        "ERROR: Return code \\d+ from /etc/ha.d/+resource.d/",
        "ERROR: Resource script for \\S+ probably not LSB-compliant",
        "CRIT: Giving up resources due to failure of ",
        "Resource STOP failure",
        "Killing heartbeat ungracefully");

    private final Pattern lines;

    Tolerated(String... lines) {
      this.lines = Pattern.compile(String.join("|", lines));
    }

    private boolean covers(String line) {
      return lines.matcher(line).find();
    }
  }

  /**
   * Logged when two of C's own scripts write to its FIFO at the same time. The message that C then
   * reads has a line that is not a field, no field at all, or no type.
   */
  private static final Pattern CORRUPTED_MESSAGE =
      Pattern.compile(
          "ERROR: NV failure \\(msgfromsteam\\)"
              + "|ERROR: msg2string: Message with zero fields"
              + "|ERROR: Invalid message in send_cluster_msg");

  /** Complaints of C about its own host, which do not depend on the peer. */
  private static final Pattern LOCAL_COMPLAINT =
      Pattern.compile(
          // Where the limit for locked memory is low, as in containers.
          "ERROR: Cannot lock ourselves into memory"
              // sudo sets the hard limit to 0, and root in a container cannot raise
              // it.
              + "|ERROR: Unable to enable core dumps"
              // The package does not create the directory.
              + "|ipfail: \\[\\d+\\]: ERROR: Cannot chdir to \\[\\S*/cores/"
              // C was slow to answer, and the peer repeated its message.
              + "|ERROR: Received 'starting' message in state \\d"
              + "|"
              + CORRUPTED_MESSAGE);

  private Heartbeat3Log() {}

  /**
   * Counts the corrupted messages that C read from its FIFO on that host. Each means that a request
   * or report of its scripts was lost.
   */
  public static long corruptedMessages(LabHost host) {
    return CORRUPTED_MESSAGE.matcher(host.log("ha-log")).results().count();
  }

  /**
   * Fails if the C host of a mixed pair has logged a complaint that is not tolerated. A pair of two
   * C nodes is not checked: their messages race, so they complain in every handover.
   */
  public static void assertClean(Lab lab, Tolerated... tolerated) {
    assertCleanAfter(0, lab, tolerated);
  }

  /** The number of lines that the C host of a mixed pair has logged so far. */
  public static long position(Lab lab) {
    return checkedHosts(lab).mapToLong(h -> h.log("ha-log").lines().count()).sum();
  }

  /** Checks the lines after a {@link #position}, so that each step has its own tolerances. */
  public static void assertCleanAfter(long position, Lab lab, Tolerated... tolerated) {
    checkedHosts(lab).forEach(h -> assertCleanAfter(position, h, tolerated));
  }

  private static Stream<LabHost> checkedHosts(Lab lab) {
    return lab.hosts().stream()
        .filter(h -> h.program() == Program.HEARTBEAT3 && lab.pair().isMixed());
  }

  public static void assertClean(LabHost host, Tolerated... tolerated) {
    assertCleanAfter(0, host, tolerated);
  }

  private static void assertCleanAfter(long position, LabHost host, Tolerated... tolerated) {
    List<String> complaints =
        host.log("ha-log")
            .lines()
            .skip(position)
            .filter(l -> COMPLAINT.matcher(l).find())
            .filter(l -> !LOCAL_COMPLAINT.matcher(l).find())
            .filter(l -> List.of(tolerated).stream().noneMatch(t -> t.covers(l)))
            .toList();
    assertEquals(List.of(), complaints, () -> "complaints of " + host.name());
  }
}
