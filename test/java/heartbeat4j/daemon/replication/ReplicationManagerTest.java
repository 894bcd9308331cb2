package heartbeat4j.daemon.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.linux.state.ReplicationFile;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.Voters;
import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manager of alice, with the real rules, threads and file, and a fake driver. */
class ReplicationManagerTest {
  private static final String DATABASE = "primary::postgresql::15/main";
  private static final Resource RESOURCE = Resource.parse(DATABASE);
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");
  private static final Duration LIMIT = Duration.ofSeconds(50);
  private static final Ballot HIGH = new Ballot(1L << 50, 1);
  private static final ReplicationRecord RECORD =
      new ReplicationRecord(
          1,
          ALICE,
          "192.0.2.1:5432",
          Optional.empty(),
          ReplicationRecord.Lineage.of(1, FakeDriver.SYSTEM_ID, List.of(ALICE, BOB)),
          FakeDriver.POSITION,
          Voters.of(Map.of(ALICE, 1L, BOB, 2L, NodeName.of("carol"), 3L)),
          0);

  @TempDir Path directory;
  private FakeReplicationHost host;
  private ReplicationFile file;
  private ReplicationManager manager;
  private StoredCopy bobsCopy = StoredCopy.initial(2, RECORD, 1);
  private boolean bobAnswers = true;
  private long lastJob;

  @BeforeEach
  void createManager() {
    host = new FakeReplicationHost(directory);
    file = new ReplicationFile(directory, DATABASE);
    manager = new ReplicationManager(host, configuration(""));
  }

  /** A store that is in progress would disturb the removal of the directory. */
  @AfterEach
  void retireDatabase() throws InterruptedException {
    manager.abort(new JobId(lastJob));
    host.active = false;
    host.driver.closed = false;
    boolean listed = !manager.views().isEmpty();
    manager.applyConfiguration(configuration(""));
    runUntil(() -> !listed || (host.driver.closed && !Files.exists(file.path())));
  }

  private static Configuration configuration(String resource) {
    FakeHostFacts facts = new FakeHostFacts();
    facts.uname = "alice";
    return TestConfig.assertAccepted(
        TestConfig.validate(
            "bcast eth0\nauto_failback off\nnode alice bob\nwitness carol\n",
            facts,
            "alice 198.51.100.50 " + resource + "\n"));
  }

  private void addDatabase() throws IOException, InterruptedException {
    file.write(StoredCopy.initial(1, RECORD, 1));
    manager.applyConfiguration(configuration(DATABASE));
    runUntil(() -> manager.views().getFirst().record().isPresent());
  }

  /** Lets time pass, with bob as the second voter. */
  private void runUntil(BooleanSupplier fact) throws InterruptedException {
    host.runUntil(() -> {
      manager.observe(host);
      if (bobAnswers) {
        List<ReplicationMessage> sent = List.copyOf(host.sent);
        host.sent.clear();
        sent.forEach(this::answerAsBob);
      }
      host.advance(Duration.ofMillis(5));
      return fact.getAsBoolean();
    });
  }

  private void answerAsBob(ReplicationMessage message) {
    switch (message) {
      case ReplicationMessage.Prepare(Ballot ballot) ->
          bobsCopy = new StoredCopy(2, ballot, bobsCopy.accepted(), bobsCopy.record());
      case ReplicationMessage.Accept(Ballot ballot, ReplicationRecord record) ->
          bobsCopy = new StoredCopy(2, ballot, ballot, Optional.of(record));
      case ReplicationMessage.Answer _,
          ReplicationMessage.Report _,
          ReplicationMessage.MoveTarget _,
          ReplicationMessage.CheckRequest _,
          ReplicationMessage.CheckAnswer _ -> {
        return;
      }
    }
    receive(new ReplicationMessage.Answer(bobsCopy));
  }

  private void receive(ReplicationMessage message) {
    Message.Header header =
        new Message.Header(
            BOB,
            NodeUuid.UNKNOWN,
            0,
            new Generation(1),
            0,
            "",
            1,
            Optional.empty(),
            NodeUuid.UNKNOWN);
    manager.onOutOfBandMessage(
        new Message(
            header, ReplicationManager.MESSAGE, ReplicationCodec.encode(DATABASE, message)));
  }

  private List<ScriptResult> begin(Verb verb) {
    List<ScriptResult> results = new ArrayList<>();
    manager.runResourceOperation(
        new Action.RunScript(
            new JobId(++lastJob),
            new GroupName("198.51.100.50"),
            RESOURCE,
            verb,
            LIMIT,
            Action.RunScript.Purpose.TRANSITION),
        DatabaseResource.of(RESOURCE).orElseThrow(),
        results::add);
    return results;
  }

  private ScriptResult run(Verb verb) throws InterruptedException {
    List<ScriptResult> results = begin(verb);
    runUntil(() -> !results.isEmpty());
    return results.getFirst();
  }

  private ResourceStatus status() throws InterruptedException {
    return ResourceStatus.of(RESOURCE, run(Verb.STATUS));
  }

  private boolean isSuspended() {
    manager.observe(host);
    return manager.views().getFirst().settings().suspended();
  }

  @Test
  void clusterWithoutDatabaseDoesNothing() throws IOException {
    manager.applyConfiguration(configuration(""));
    receive(new ReplicationMessage.Prepare(HIGH));
    manager.observe(host);

    assertEquals(0, host.openedDrivers);
    assertEquals(List.of(), host.sent);
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void coreStartsQueriesAndStopsThePrimary() throws Exception {
    addDatabase();

    assertEquals(ResourceStatus.STOPPED, status());
    assertTrue(run(Verb.START).succeeded());
    assertEquals(ResourceStatus.RUNNING, status());
    assertTrue(run(Verb.STOP).succeeded());
    assertFalse(host.driver.running);
  }

  @Test
  void startWithoutMajorityEndsAtItsLimit() throws Exception {
    bobAnswers = false;
    addDatabase();
    List<ScriptResult> results = begin(Verb.START);

    host.advance(LIMIT.minusSeconds(1));
    assertEquals(List.of(), results);
    host.advance(Duration.ofSeconds(1));

    assertEquals(List.of(true), results.stream().map(ScriptResult::timedOut).toList());
    assertFalse(host.driver.running);
  }

  @Test
  void abortedStartEndsOnceAndStartsNothing() throws Exception {
    bobAnswers = false;
    addDatabase();
    List<ScriptResult> results = begin(Verb.START);

    manager.abort(new JobId(lastJob));
    manager.abort(new JobId(lastJob));
    bobAnswers = true;
    runUntil(() -> host.checkResults.contains(true));

    assertEquals(List.of("aborted"), results.stream().map(ScriptResult::errorLine).toList());
    assertEquals(ResourceStatus.STOPPED, status());
  }

  @Test
  void throwingInspectionLeavesTheStateUnknown() throws Exception {
    host.driver.beforeInspection =
        () -> {
          throw new IllegalStateException("broken");
        };
    addDatabase();

    assertEquals(ResourceStatus.UNKNOWN, status());
    host.driver.beforeInspection = () -> {};
    assertEquals(ResourceStatus.STOPPED, status());
  }

  @Test
  void throwingOperationFailsTheStop() throws Exception {
    addDatabase();
    assertTrue(run(Verb.START).succeeded());
    host.driver.beforeOperation =
        () -> {
          throw new IllegalStateException("broken");
        };

    ScriptResult result = run(Verb.STOP);

    assertFalse(result.succeeded());
    assertTrue(result.errorLine().contains("broken"), result::toString);
  }

  @Test
  void hungDriverDelaysNoVote() throws Exception {
    CompletableFuture<Void> released = new CompletableFuture<>();
    host.driver.beforeInspection = released::join;
    bobAnswers = false;
    addDatabase();

    receive(new ReplicationMessage.Prepare(HIGH));
    host.runUntil(() -> host.sent.stream().anyMatch(ReplicationManagerTest::promisesHigh));

    assertEquals(HIGH, file.read(host.log::add).orElseThrow().promised());
    released.complete(null);
  }

  private static boolean promisesHigh(ReplicationMessage message) {
    return message instanceof ReplicationMessage.Answer(StoredCopy copy)
        && copy.promised().equals(HIGH);
  }

  @Test
  void checkResultIsRepeatedAfterRejoinAndReload() throws Exception {
    addDatabase();
    runUntil(() -> host.checkResults.contains(true));
    host.checkResults.clear();

    manager.observe(host);
    assertEquals(List.of(), host.checkResults);
    host.generation = new Generation(2);
    manager.observe(host);
    manager.applyConfiguration(configuration(DATABASE));

    assertEquals(List.of(true, true), host.checkResults);
  }

  @Test
  void suspensionFollowsTheCoreUntilShutdown() throws Exception {
    host.managed = false;
    addDatabase();

    assertTrue(isSuspended());
    host.managed = true;
    assertFalse(isSuspended());
    manager.beginShutdown();
    assertTrue(isSuspended());
  }

  @Test
  void removedDatabaseIsKeptUntilItHasStopped() throws Exception {
    addDatabase();
    assertTrue(run(Verb.START).succeeded());
    host.active = true;

    manager.applyConfiguration(configuration(""));
    assertTrue(run(Verb.STOP).succeeded());

    assertEquals(List.of(), manager.views());
    assertFalse(host.driver.running || host.driver.closed);
    host.active = false;
    runUntil(() -> host.driver.closed);
    assertEquals(1, host.openedDrivers);
  }

  @Test
  void lineThatReturnsAtOnceFindsNoRecordAndLeavesTheServerAlone() throws Exception {
    bobAnswers = false;
    addDatabase();
    assertEquals(ResourceStatus.STOPPED, status());
    host.active = false;
    manager.applyConfiguration(configuration(""));
    runUntil(() -> host.driver.closed);
    host.driver.running = true;

    manager.applyConfiguration(configuration(DATABASE));

    assertEquals(ResourceStatus.STOPPED, status());
    assertTrue(run(Verb.STOP).succeeded());
    assertTrue(host.driver.running);
    assertEquals(Optional.empty(), manager.views().getFirst().record());
    assertTrue(Files.exists(file.retiredPath()));
  }

  @Test
  void databaseThatMovesToAnotherGroupKeepsItsRecord() throws Exception {
    addDatabase();
    host.active = false;

    manager.applyConfiguration(configuration("\nalice 198.51.100.51 " + DATABASE));

    assertTrue(run(Verb.START).succeeded());
    assertFalse(Files.exists(file.retiredPath()));
  }

  @Test
  void startOfTheDaemonRetiresOnlyTheRecordsThatHaresourcesLacks() throws IOException {
    ReplicationFile other = new ReplicationFile(directory, DATABASE + ".old");
    other.write(StoredCopy.initial(1, RECORD, 1));
    file.write(StoredCopy.initial(1, RECORD, 1));

    new ReplicationManager(host, configuration(DATABASE)).retireUnlistedRecords();

    assertTrue(Files.exists(file.path()) && Files.exists(other.retiredPath()));
    assertFalse(Files.exists(other.path()));
  }

  @Test
  void databaseThatOnlyAMarkerNamesCanBeStopped() throws Exception {
    bobAnswers = false;
    file.write(StoredCopy.initial(1, RECORD, 1));
    manager.retireUnlistedRecords();
    host.driver.running = true;

    assertTrue(run(Verb.STOP).succeeded());

    assertFalse(host.driver.running);
    runUntil(() -> host.driver.closed);
  }

  @Test
  void unreadableFileIsNotReplacedAndIsLoadedLater() throws Exception {
    bobAnswers = false;
    Files.createSymbolicLink(file.path(), file.path());
    manager.applyConfiguration(configuration(DATABASE));

    assertEquals(ResourceStatus.STOPPED, status());
    receive(new ReplicationMessage.Prepare(HIGH));
    assertEquals(ResourceStatus.STOPPED, status());

    assertTrue(Files.isSymbolicLink(file.path()));
    assertFalse(host.sent.stream().anyMatch(ReplicationManagerTest::promisesHigh));
    assertTrue(host.log.stream().anyMatch(it -> it.contains("cannot read")));
    file.write(StoredCopy.initial(1, RECORD, 1));
    runUntil(() -> manager.views().getFirst().record().isPresent());
    assertEquals(2, host.openedDrivers);
  }

  @Test
  void exitLeavesTheServerRunning() throws Exception {
    addDatabase();
    assertTrue(run(Verb.START).succeeded());

    manager.beginShutdown();
    manager.applyConfiguration(configuration(""));
    runUntil(() -> host.driver.closed);
    manager.close();

    assertTrue(host.driver.running);
  }

  @Test
  void operatorRequestsGetOneReplyUnlessCancelled() throws Exception {
    addDatabase();
    List<String> replies = new ArrayList<>();

    manager.submit(DATABASE, new ReplicationRequest.Start(), _ -> replies.add("cancelled")).run();
    Runnable unusedForOther =
        manager.submit("other", new ReplicationRequest.Copy(), it -> replies.add("" + it.result()));
    Runnable unusedForCopy =
        manager.submit(
            DATABASE, new ReplicationRequest.Copy(), it -> replies.add("" + it.result()));
    runUntil(() -> replies.size() == 2);

    assertEquals(List.of("FAILED", "FAILED"), replies);
  }
}
