package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the tests of a class one after the other on one cluster, while a {@link RowClient} writes.
 * Each test must end with the status OK and with every acknowledged row. After a failure, the next
 * test gets a new cluster.
 */
@LabTest
@Tag("services")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
abstract class SharedDatabaseLab {
  // Each class locks one of these, which also keeps its own tests from running concurrently.
  static final String FIRST_LAB = "first database lab";
  static final String SECOND_LAB = "second database lab";
  static final String THIRD_LAB = "third database lab";

  static final String SERVER_LOG = "postgresql/postgresql-" + DatabaseLab.VERSION + "-main.log";
  static final String REWIND_BEGINS = "rewinding the local data";

  /** Longer than the vote timeout and the replica's timeout together. */
  static final Duration REACTION_TIME = Duration.ofSeconds(8);

  private static final String RECORD_FILE =
      "lib/replication-postgresql-" + DatabaseLab.VERSION + "-main";
  private static final Path LOGS = Path.of("target/services");

  @RegisterExtension
  final AfterTestExecutionCallback finalCheck =
      context -> finish(context.getExecutionException().isEmpty());

  DatabaseLab cluster;
  RowClient client;
  private final DatabaseLab.Carol carol;
  private final String[] haCfLines;
  private final List<String> wrongOutputs = new ArrayList<>();
  private String testName = "";

  SharedDatabaseLab(DatabaseLab.Carol carol, String... haCfLines) {
    this.carol = carol;
    this.haCfLines = haCfLines;
  }

  @BeforeEach
  void createCluster(TestInfo test) {
    testName = test.getTestMethod().orElseThrow().getName();
    wrongOutputs.clear();
    if (cluster == null) {
      cluster = DatabaseLab.replicated(carol, this::prepareHost, haCfLines);
      client = RowClient.start(cluster);
    }
    print("begins: " + test.getDisplayName());
  }

  /** Lets a class change each host before the cluster is created. */
  void prepareHost(LabHost host) {}

  private void finish(boolean passed) {
    boolean reusable = false;
    try {
      if (passed) {
        assertRecovers();
        print("ends with " + client.acknowledged().size() + " rows");
        reusable = true;
      }
    } finally {
      saveLogs();
      if (!reusable) {
        print("failed");
        removeCluster();
      }
    }
    assertEquals(List.of(), wrongOutputs);
  }

  private void saveLogs() {
    try {
      Path directory = Files.createDirectories(LOGS.resolve(getClass().getSimpleName()));
      for (LabHost host : cluster.lab.hosts()) {
        String prefix = testName + "-" + host.name();
        Files.writeString(directory.resolve(prefix + ".ha-log"), host.log("ha-log"));
        Files.writeString(directory.resolve(prefix + ".postgresql"), host.log(SERVER_LOG));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterAll
  void removeCluster() {
    try (DatabaseLab _ = cluster;
        RowClient _ = client) {
      cluster = null;
      client = null;
    }
  }

  /** A commit comes first, because the status may not show a fault that has just happened. */
  void assertRecovers() {
    client.awaitCommit();
    cluster.awaitOk();
    client.assertNoneMissing();
  }

  // --- roles --------------------------------------------------------------------------------

  /** Absent while the host's daemon does not answer. */
  static Optional<DatabaseStatus> statusOn(LabHost host) {
    return StatusJson.read(host.command("ha", "status", "--json").text())
            instanceof StatusJson.Read.Valid(var status)
        ? status.databases().stream().findFirst()
        : Optional.empty();
  }

  static Optional<DatabaseStatus.Roles> rolesOn(LabHost host) {
    return statusOn(host).flatMap(DatabaseStatus::record);
  }

  /** The record on the host's disk. */
  static Optional<ReplicationRecord> storedRecord(LabHost host) {
    return ReplicationCodec.decodeCopy(host.read(RECORD_FILE)).flatMap(StoredCopy::record);
  }

  /** This and the next two methods need a cluster whose status is OK. */
  LabHost primary() {
    return cluster.lab.host(rolesOn(cluster.alice).orElseThrow().primary());
  }

  LabHost replica() {
    return cluster.lab.host(rolesOn(cluster.alice).orElseThrow().replica().orElseThrow());
  }

  /** The witness, or the replica for which commits do not wait. */
  LabHost third() {
    List<LabHost> named = List.of(primary(), replica());
    return cluster.lab.hosts().stream().filter(it -> !named.contains(it)).findFirst().orElseThrow();
  }

  // --- faults and repairs -------------------------------------------------------------------

  /** Cuts the replica's power, and waits until the primary has commits that the replica lacks. */
  void leavePrimaryAlone(LabHost replica) {
    replica.powerCut();
    client.awaitCommit();
  }

  static void startHeartbeat(LabHost host) {
    sh(host, "systemctl start --no-block heartbeat");
  }

  /** Stops the daemon first, which would otherwise start the server again. */
  static void stopHeartbeatAndServer(LabHost host) {
    sh(host, "systemctl stop heartbeat; systemctl stop " + DatabaseLab.UNIT);
  }

  /** Sends a signal to the host's database server and to all its children. */
  static void signalServer(LabHost host, String signal) {
    sh(
        host,
        "pid=$(head -n 1 %s/postmaster.pid); kill -%s $pid; kill -%2$s $(pgrep -P $pid) || true"
            .formatted(DatabaseLab.DATA_DIRECTORY, signal));
  }

  /** Drops the packets from the replica to the primary's server; heartbeats still pass. */
  static void blockReplication(LabHost primary, LabHost replica) {
    sh(
        primary,
        """
        nft add table inet blocked
        nft add chain inet blocked input '{ type filter hook input priority 0; }'
        nft add rule inet blocked input ip saddr %s tcp dport 5432 drop
        """
            .formatted(replica.address()));
  }

  /**
   * Commits the table "diverged" without waiting for the replica. The table is large, because the
   * primary still sends one TCP window of its log after the replica's packets are dropped.
   */
  static void createTableThatTheReplicaLacks(LabHost primary, LabHost replica) {
    blockReplication(primary, replica);
    localSql(
        primary,
        "set synchronous_commit = local;"
            + " create table diverged as select generate_series(1, 50000)");
  }

  static void unblockReplication(LabHost primary) {
    sh(primary, "nft delete table inet blocked");
  }

  /** Replaces the {@code replication} directive. */
  void setOptions(String options) {
    String others = cluster.alice.read("ha.d/ha.cf").replaceAll("(?m)^replication .*\n", "");
    cluster.alice.writeHaCf(others + "replication primary " + options + "\n");
    sh(cluster.alice, "ha apply --yes");
    cluster.awaitOk();
  }

  void copyTo(LabHost host) {
    awaitOutput(host, "ha status --json", "replica_needs_copy");
    awaitOutput(
        host, "ha status", "ha replica copy " + DatabaseLab.DATABASE + " on " + host.name());
    assertOutput(host, "ha replica copy --yes", 0, "The copy is complete");
  }

  static void moveTo(LabHost host) {
    sh(host, "ha move --wait " + VIP + " " + host.name());
  }

  // --- observations -------------------------------------------------------------------------

  /** Waits until the output has all these texts, wherever its lines are wrapped, and prints it. */
  void awaitOutput(LabHost host, String command, String... texts) {
    AtomicReference<String> last = new AtomicReference<>("");
    try {
      cluster.await(
          "%s on %s prints %s".formatted(command, host.name(), List.of(texts)),
          () -> {
            last.set(host.run("sh", "-c", command).text());
            return containsAll(last.get(), texts);
          });
    } finally {
      print(host.name() + "# " + command + "\n" + last.get());
    }
  }

  /** A wrong output fails the test at its end, so that the next test can use the same cluster. */
  void assertOutput(LabHost host, String command, int exit, String... texts) {
    Shell.Output output = host.run("sh", "-c", command);
    print(host.name() + "# " + command + "\n" + output.text());
    if (output.exit() != exit || !containsAll(output.text(), texts)) {
      wrongOutputs.add(
          "expected exit code %d and %s, but got %s".formatted(exit, List.of(texts), output));
    }
  }

  private static boolean containsAll(String output, String... texts) {
    return Stream.of(texts).allMatch(output.replaceAll("\\s+", " ")::contains);
  }

  static long countInLog(LabHost host, String text) {
    return host.log("ha-log").lines().filter(it -> it.contains(text)).count();
  }

  static String startTimeOfServer(LabHost host) {
    return localSql(host, "select pg_postmaster_start_time()");
  }

  /** For what must not happen: no state marks the end of such a wait. */
  void assertHoldsFor(Duration time, String fact, BooleanSupplier holds) {
    long end = System.nanoTime() + time.toNanos();
    do {
      assertTrue(
          holds.getAsBoolean(), () -> "no longer true: " + fact + "\n" + cluster.diagnostics());
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    } while (System.nanoTime() - end < 0);
  }

  /** No server acknowledges a row that is sent from now on. */
  void assertNoCommitFor(Duration time) {
    long since = System.nanoTime();
    assertHoldsFor(time, "no commit is acknowledged", () -> client.sentSince(since).isEmpty());
  }

  /** Causes a fault, waits until commits continue, and prints the outage. */
  void printOutage(String title, Runnable fault) {
    long since = System.nanoTime();
    fault.run();
    client.awaitCommit();
    print("%s: longest gap %d ms".formatted(title, client.longestGapSince(since).toMillis()));
  }

  void print(String text) {
    System.out.printf(
        "%tT %s.%s %s%n",
        LocalTime.now(ZoneId.systemDefault()), getClass().getSimpleName(), testName, text);
  }
}
