package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.heartbeat3.HandlerLog.Run;
import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Interop;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;

/** Scripts of rc.d see the same under both programs: when, with which arguments and environment. */
@LabTest
class HandlersIT {
  /** What may differ between two nodes that handle one message. */
  private static final Set<String> MAY_DIFFER =
      Set.of(
          // The node itself, and what its shell makes of a start.
          "HA_CURHOST",
          "PATH",
          "PWD",
          "SHLVL",
          "_",
          // Where our node's scripts find ResourceManager and the like.
          "HA_NOARCHBIN",
          // The signature within, which our node does not hand to scripts.
          "HA_auth",
          // Heartbeat 3 omits it where it cannot enable core dumps, as under sudo.
          "HA_coredumps",
          // Only the ha.cf of Heartbeat 3 has this directive; see LabHost.writeHaCf.
          "HA_rtprio",
          // What Heartbeat was given by whoever started it.
          "HA_REBOOT",
          "HEARTBEAT_LAZY_JIT",
          "LANG",
          "LANGUAGE",
          "HOME",
          "TERM",
          "JAVA_HOME");

  @ParameterizedTest
  @Pairs
  void handlersSeeTheSameUnderBothPrograms(Pair pair) {
    try (Cluster cluster = Cluster.build(pair, "off", 1)) {
      for (LabHost host : cluster.lab.hosts()) {
        HandlerLog.install(host, "custom", "status", "ifstat", "hb_takeover");
      }
      cluster.startAndAwaitGroups();

      customMessageRunsOnceOnBoth(cluster);
      takeoverRunsOnBothAndMovesOnce(cluster);
      if (pair.isMixed()) {
        assertAlike(cluster, "status", "HA_st", "active");
        assertAlike(cluster, "ifstat", "HA_st", "up");
      }
      statusHandlerRunsBeforeTheTakeover(cluster);
    }
  }

  private static void customMessageRunsOnceOnBoth(Cluster cluster) {
    sendUntilReceived(cluster, cluster.primary, "bar baz");
    sendUntilReceived(cluster, cluster.secondary, "2");

    Map<String, String> first = new TreeMap<>();
    for (LabHost host : cluster.lab.hosts()) {
      List<Run> runs = HandlerLog.of(host, "custom");
      List<String> messages =
          runs.stream().map(run -> run.get("HA_src") + run.get("HA_seq")).toList();
      assertEquals(Set.copyOf(messages).size(), messages.size(), runs::toString);
      for (Run run : runs) {
        assertEquals(List.of("custom"), run.arguments());
        assertEquals(host.name(), run.get("HA_CURHOST"));
        if (host.program() == Program.HEARTBEAT4J) {
          assertEquals("true", run.get("HA_coredumps"));
        }
        assertTrue(run.get("HA_seq").matches("[0-9a-f]+"), run::toString);
        assertEquals(run.get("HA_src").equals("primary") ? "bar baz" : "2", run.get("HA_foo"));
        String seen = comparable(run).toString();
        String message = run.get("HA_src") + " " + run.get("HA_seq");
        String before = first.putIfAbsent(message, seen);
        if (before != null && cluster.lab.pair().isMixed()) {
          assertEquals(before, seen);
        }
      }
    }
    Interop.recordPass(AcceptanceRow.FIFO_MESSAGE, cluster.lab.pair());
  }

  /** Heartbeat's handler repeats the request, which must not begin a second handover. */
  private static void takeoverRunsOnBothAndMovesOnce(Cluster cluster) {
    int requests = takeOver(cluster);
    for (LabHost host : cluster.lab.hosts()) {
      awaitRuns(cluster, host, "hb_takeover", requests);
    }
    if (cluster.lab.pair().isMixed()) {
      assertAlike(cluster, "hb_takeover", "HA_rsc_hold", "all");
    }
    assertEquals(1, SvcLog.of(cluster.lab).count("primary", "s", "start"));
    assertEquals(1, SvcLog.of(cluster.lab).count("secondary", "s", "stop"));
  }

  /**
   * Repeats the command, because a C node ignores it during a transition; returns the number of
   * attempts.
   */
  private static int takeOver(Cluster cluster) {
    int requests = 0;
    while (!cluster.primary.rscStatus().equals("all")) {
      assertTrue(requests < 5, cluster.lab::diagnostics);
      cluster.primary.command("hb_takeover", "all").mustSucceed();
      requests++;
      for (int i = 0; i < 50 && !cluster.primary.rscStatus().equals("all"); i++) {
        cluster.primary.run("sleep", "0.2");
      }
    }
    cluster.awaitRscStatus("all", "none");
    return requests;
  }

  private static void statusHandlerRunsBeforeTheTakeover(Cluster cluster) {
    LabHost survivor = cluster.secondary;
    cluster.primary.powerCut();
    cluster.awaitAll(survivor);
    cluster.awaitOwner("p", survivor);

    List<Run> deaths =
        HandlerLog.of(survivor, "status").stream()
            .filter(run -> run.get("HA_st").equals("dead"))
            .toList();
    assertEquals(1, deaths.size(), deaths::toString);
    Run death = deaths.getFirst();
    assertEquals(List.of("status"), death.arguments());
    assertEquals("primary", death.get("HA_src"));
    assertEquals("1", death.get("HA_seq"));
    assertEquals("", death.get("HA_ld") + death.get("HA_protocol") + death.get("HA_hg"));
    double start =
        SvcLog.of(cluster.lab).lines().stream()
            .filter(l -> l.call().equals("secondary p start") && l.isBegin())
            .findFirst()
            .orElseThrow()
            .at();
    assertTrue(death.at() < start, death.at() + " is not before " + start);
    assertEquals(1, SvcLog.of(cluster.lab).count("secondary", "p", "start"));
    Interop.recordPass(AcceptanceRow.STATUS_HANDLER, cluster.lab.pair());
  }

  /**
   * Asserts that both nodes of a mixed pair ran the handler with the same arguments and variables,
   * apart from node-specific values.
   */
  private static void assertAlike(Cluster cluster, String type, String name, String value) {
    Run ofPrimary = newest(cluster.primary, type, name, value, "secondary");
    Run ofSecondary = newest(cluster.secondary, type, name, value, "primary");

    assertEquals(ofPrimary.arguments(), ofSecondary.arguments());
    assertEquals(comparable(ofPrimary).keySet(), comparable(ofSecondary).keySet());
    Map<String, String> fixed = comparable(ofPrimary);
    Map<String, String> other = comparable(ofSecondary);
    for (String own : List.of("src", "node", "seq", "hg", "ts", "ld")) {
      fixed.remove("HA_" + own);
      other.remove("HA_" + own);
    }
    // C advertises 2 s more deadtime just after its start, and either node may be up first.
    // HA_FIFO differs because the request of the shipped hb_takeover is discarded: that
    // handover has already begun.
    for (String own : List.of("HA_dt", "HA_OSTATUS", "HA_FIFO")) {
      fixed.remove(own);
      other.remove(own);
    }
    assertEquals(fixed, other);
  }

  private static Run newest(LabHost on, String type, String name, String value, String about) {
    List<Run> runs =
        HandlerLog.of(on, type).stream()
            .filter(run -> run.get(name).equals(value))
            .filter(run ->
                type.equals("hb_takeover") || about.equals(run.get("HA_src") + run.get("HA_node")))
            .toList();
    assertTrue(
        !runs.isEmpty(),
        () -> type + " " + value + " on " + on.name() + ":\n" + on.log("handlers.log"));
    return runs.getLast();
  }

  private static Map<String, String> comparable(Run run) {
    Map<String, String> all = new TreeMap<>(run.environment());
    all.keySet().removeAll(MAY_DIFFER);
    // Only heartbeat4j sends these fields.
    all.keySet().removeIf(name -> name.startsWith("HA_h4j_"));
    return all;
  }

  private static void awaitRuns(Cluster cluster, LabHost host, String type, int count) {
    cluster.lab.await(
        host.name() + " has run " + type + " " + count + " times",
        () -> HandlerLog.of(host, type).size() == count);
  }

  /** The C program loses what scripts write to its FIFO now and then. */
  private static void sendUntilReceived(Cluster cluster, LabHost sender, String foo) {
    int polls = 0;
    while (!cluster.lab.hosts().stream().allMatch(host -> hasReceived(host, sender, foo))) {
      assertTrue(polls < 50, cluster.lab::diagnostics);
      if (polls % 10 == 0) {
        writeToFifo(sender, "t=custom\nfoo=" + foo + "\n");
      }
      polls++;
      sender.run("sleep", "0.5");
    }
  }

  private static boolean hasReceived(LabHost host, LabHost sender, String foo) {
    return HandlerLog.of(host, "custom").stream()
        .anyMatch(run -> run.get("HA_src").equals(sender.name()) && run.get("HA_foo").equals(foo));
  }

  /** As the shell functions of Heartbeat write it. */
  private static void writeToFifo(LabHost host, String lines) {
    host.run("bash", "-c", "printf '>>>\\n%s<<<\\n' \"$0\" >>/var/lib/heartbeat/fifo", lines)
        .mustSucceed();
  }
}
