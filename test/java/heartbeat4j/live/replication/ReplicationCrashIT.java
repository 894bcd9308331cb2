package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.CONFIG_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.DATA_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import heartbeat4j.protocol.model.status.DatabaseStatus.State;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Crashes a daemon or its host after each step of the four procedures that change roles or data.
 * The test watches files and logs, so the crash comes some milliseconds after the step.
 */
@ResourceLock(SharedDatabaseLab.THIRD_LAB)
class ReplicationCrashIT extends SharedDatabaseLab {
  private static final String SETTING = CONFIG_DIRECTORY + "/conf.d/zz-heartbeat-synchronous.conf";
  private static final String MARKER = DATA_DIRECTORY + ".rewinding";

  enum Crash {
    DAEMON,
    HOST
  }

  ReplicationCrashIT() {
    super(Carol.WITNESS);
  }

  @ParameterizedTest
  @EnumSource
  @Order(1)
  void replicaCrashesDuringItsPromotion(Crash crash) {
    List<Function<LabHost, BooleanSupplier>> steps =
        List.of(
            host -> () -> storedRecord(host).orElseThrow().primary().text().equals(host.name()),
            host -> changeOf(host, SETTING),
            host -> () -> !host.namespaces().has(DATA_DIRECTORY + "/standby.signal"));
    for (var step : steps) {
      LabHost next = replica();
      BooleanSupplier done = step.apply(next);

      next.runInBackground("move", "ha", "move", VIP, next.name());

      crashWhen(next, done, crash);
      assertRecovers();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Order(2)
  void primaryCrashesWhileItGivesUpItsReplica(Crash crash) {
    List<Function<LabHost, BooleanSupplier>> steps =
        List.of(
            host -> newLine(host, "ha-log", "giving up the synchronous replica"),
            host -> () -> storedRecord(host).orElseThrow().replica().isEmpty(),
            host -> changeOf(host, SETTING));
    for (var step : steps) {
      LabHost primary = primary();
      BooleanSupplier done = step.apply(primary);

      blockReplication(primary, replica());

      crashWhen(primary, done, crash);
      if (crash == Crash.DAEMON) {
        client.awaitCommit();
        unblockReplication(primary);
      }
      assertRecovers();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Order(3)
  void primaryCrashesWhileItAdmitsAReplica(Crash crash) {
    List<Function<LabHost, BooleanSupplier>> steps =
        List.of(
            host -> changeOf(host, SETTING),
            host -> newLine(host, SERVER_LOG, "checkpoint complete"),
            host -> () -> storedRecord(host).orElseThrow().replica().isPresent());
    for (var step : steps) {
      LabHost primary = primary();
      LabHost replica = replica();
      stopHeartbeatAndServer(replica);
      client.awaitCommit();
      BooleanSupplier done = step.apply(primary);

      startHeartbeat(replica);

      crashWhen(primary, done, crash);
      assertRecovers();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Order(4)
  void formerPrimaryCrashesDuringItsRewind(Crash crash) {
    setOptions("timeout=60");
    List<Function<LabHost, BooleanSupplier>> steps =
        List.of(
            host -> newLine(host, "ha-log", REWIND_BEGINS),
            host -> () -> host.namespaces().has(MARKER),
            host ->
                () ->
                    host.namespaces().has(DATA_DIRECTORY + "/standby.signal")
                        && !host.namespaces().has(MARKER));
    for (var step : steps) {
      LabHost former = primary();
      createTableThatTheReplicaLacks(former, replica());
      former.powerCut();
      client.awaitCommit();
      cluster.powerOnWithoutHeartbeat(former);
      BooleanSupplier done = step.apply(former);

      startHeartbeat(former);

      crashWhen(former, done, crash);
      copyIfRewindWasInterrupted(former);
      assertRecovers();
      assertEquals("", localSql(former, "select to_regclass('diverged')"));
    }
  }

  private void copyIfRewindWasInterrupted(LabHost host) {
    cluster.await(
        "the former primary streams or needs a copy",
        () -> isInState(host, State.STREAMING) || isInState(host, State.NEEDS_COPY));
    if (isInState(host, State.NEEDS_COPY)) {
      assertTrue(host.namespaces().has(MARKER), cluster::diagnostics);
      copyTo(host);
    }
  }

  private static boolean isInState(LabHost host, State state) {
    return statusOn(host)
        .flatMap(it -> it.findMember(host.name()))
        .filter(it -> it.state().is(state))
        .isPresent();
  }

  /**
   * systemd restarts a killed daemon. A power cut takes longer, so it also begins with the kill.
   */
  private void crashWhen(LabHost host, BooleanSupplier done, Crash crash) {
    long end = System.nanoTime() + Await.GENEROUS.toNanos();
    while (!done.getAsBoolean()) {
      assertTrue(
          System.nanoTime() - end < 0, () -> "the step never came\n" + cluster.diagnostics());
      LockSupport.parkNanos(Duration.ofMillis(3).toNanos());
    }
    host.run("kill", "-KILL", host.namespaces().daemon().orElseThrow()).mustSucceed();
    print("crashed the " + crash + " of " + host.name());
    if (crash == Crash.HOST) {
      host.powerCut();
      cluster.powerOn(host);
    }
  }

  private static BooleanSupplier changeOf(LabHost host, String file) {
    String path = file.substring(1);
    String before = host.read(path);
    return () -> !host.read(path).equals(before);
  }

  private static BooleanSupplier newLine(LabHost host, String log, String text) {
    int length = host.log(log).length();
    return () -> host.log(log).indexOf(text, length) >= 0;
  }
}
