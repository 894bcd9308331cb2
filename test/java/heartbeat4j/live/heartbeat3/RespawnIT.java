package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Interop;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.WireTap;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/** Programs of respawn lines under either daemon. */
@LabTest
class RespawnIT {
  private static final String PROGRAM =
      """
      #!/bin/sh
      echo "$$ $(id -un) $(ps -o pgid= -p $$ | tr -d ' ') $HA_CURHOST" >>/var/log/respawned
      exec sleep 100000
      """;

  private static List<String> starts(LabHost host) {
    return host.log("respawned").lines().toList();
  }

  private static String pid(String start) {
    return start.split(" ")[0];
  }

  private static void awaitStarts(Cluster cluster, LabHost host, int count) {
    cluster.lab.await(
        "the program of " + host.name() + " was started " + count + " times",
        () -> starts(host).size() == count);
  }

  /** Heartbeat's dopd is the API client, because it signs on under its own name. */
  @ParameterizedTest
  @Pairs
  void killedProgramsAreRestartedAndEndWithTheDaemon(Pair pair) {
    try (Cluster cluster =
        Cluster.build(
            pair,
            "off",
            1,
            "respawn root /etc/ha.d/respawned",
            "apiauth dopd gid=haclient uid=hacluster",
            "respawn hacluster /usr/libexec/heartbeat/dopd")) {
      for (LabHost host : cluster.lab.hosts()) {
        host.write("ha.d/respawned", "rwxr-xr-x", PROGRAM);
      }
      WireTap tap = WireTap.open(cluster.lab);
      cluster.startAndAwaitGroups();
      for (LabHost host : cluster.lab.hosts()) {
        clientRestartIsAnnounced(cluster, host, tap);
        killedProgramIsRestarted(cluster, host);
      }
      programEndsWithTheDaemon(cluster.primary);
      Interop.recordPass(AcceptanceRow.RESPAWN, pair);
    }
  }

  private static void clientRestartIsAnnounced(Cluster cluster, LabHost host, WireTap tap) {
    cluster.lab.await(
        "the client of " + host.name() + " has joined",
        () -> clientStates(tap, host).equals(List.of("join")));

    host.run("sh", "-c", "kill -9 $(pidof dopd)").mustSucceed();

    cluster.lab.await(
        "the client of " + host.name() + " has joined again",
        () -> clientStates(tap, host).equals(List.of("join", "leave", "join")));
  }

  private static void killedProgramIsRestarted(Cluster cluster, LabHost host) {
    awaitStarts(cluster, host, 1);
    // The second restart in a row comes after a pause.
    for (int restarts = 1; restarts <= 2; restarts++) {
      host.run("kill", "-9", pid(starts(host).getLast())).mustSucceed();
      awaitStarts(cluster, host, restarts + 1);
    }
    String last = starts(host).getLast();
    String leader = pid(last) + " root " + pid(last) + " " + host.name();
    assertEquals(leader, last);
  }

  private static void programEndsWithTheDaemon(LabHost host) {
    host.command("heartbeat", "-k").mustSucceed();

    assertEquals(1, host.run("kill", "-0", pid(starts(host).getLast())).exit());
  }

  private static List<String> clientStates(WireTap tap, LabHost host) {
    return tap.captured().stream()
        .filter(heard -> heard.isFrom(host))
        .map(WireTap.Heard::message)
        .filter(m -> m.body().equals(new Body.Custom("hbapi-clstat")))
        .flatMap(RespawnIT::state)
        .toList();
  }

  private static Stream<String> state(Message message) {
    return message.extra().stream()
        .filter(text -> text.name().equals("st"))
        .map(Message.Text::value);
  }
}
