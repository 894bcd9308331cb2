package heartbeat4j.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.StoredData;
import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.NewerChange;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.StoredCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The state files of every release open whole, and without an error. */
class StoredStateTest {
  private static final Consumer<String> NO_ERRORS = Assertions::fail;
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");
  private static final NodeName CAROL = NodeName.of("carol");
  private static final NodeName BETA = NodeName.of("beta");
  private static final NodeName GAMMA = NodeName.of("gamma");

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "1, 7a6d4a029f7d49c0839101ac15e296d7, 1799381238",
    "2, c2d9ad8e3d884217af0536a8f03d0693, 1799381243",
    "3, c725dc0f14544cdc83086d24314afc22, 1799381256",
    "4, 18bb765d93f84252af3cc1d88aed6c1d, 1799358341",
    "5, 526b51ab1fd64e7c82047915d690315f, 1799358334",
    "6, 1f45dd870b03440ea5cbb360d922e958, 1799358341",
    "7, 8475756e21c54f468a984d821a2180cc, 1799358066"
  })
  void nodeKeepsItsIdentityAndContinuesItsGeneration(int format, String uuid, long generation)
      throws IOException {
    StoredData.copy(format, "node", directory);

    assertEquals(
        new UuidFile.Identity.Known(NodeUuid.of(HexFormat.of().parseHex(uuid)), Optional.empty()),
        new UuidFile(directory.resolve("hb_uuid")).readOrCreate());
    assertEquals(
        new GenerationFile.Next.Stored(new Generation(generation + 1), Optional.empty()),
        new GenerationFile(directory.resolve("hb_generation")).allocateNext(1));
  }

  @ParameterizedTest
  @CsvSource({"3, 1799381266", "4, 1799358459", "5, 1799358488", "6, 1799358481", "7, 1799358090"})
  void settingsKeepTheirTargetsAndTheirRemainingTime(int format, long savedAt) throws IOException {
    StoredData.copy(format, "settings", directory);

    AdminState state =
        new AdminStateFile(directory, Runnable::run, NO_ERRORS).stateAt(savedAt + 3600);

    assertEquals(
        List.of(
            "MAINTENANCE 198.51.100.100 by root on primary for PT1H",
            "STANDBY secondary by root on primary for ever",
            "DISABLED Svc::q by root on primary for ever"),
        state.settings().stream().filter(AdminSetting::on).map(StoredStateTest::describe).toList());
    assertEquals(List.of("Qxg2Ya"), state.unprobed());
    boolean detailed = format >= 4;
    assertEquals(detailed ? 5 : 0, state.known().size());
    assertEquals(
        detailed ? List.of("0FRPnv", "CR5vyq") : List.of(), state.settings().getLast().resources());
  }

  private static String describe(AdminSetting setting) {
    return "%s %s by %s on %s for %s"
        .formatted(
            setting.key().kind().name(),
            setting.key().target(),
            setting.user(),
            setting.node(),
            setting.left().map(Duration::toString).orElse("ever"));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  void promisedWaitsAreKept(int format) throws IOException {
    TakeoverWaits waits =
        new TakeoverWaitFile(StoredData.copy(format, "members", directory)).read();

    assertEquals(Duration.ofMillis(218_812), waits.forPeer(BETA));
    assertEquals(Duration.ofMillis(format >= 4 ? 27_562 : 218_812), waits.forPeer(GAMMA));
  }

  @ParameterizedTest
  @CsvSource({"4, 1799358389", "5, 1799358400", "6, 1799358392", "7, 1799358080"})
  void membersKeepTheirListProtectionAndPeers(int format, long generation) throws IOException {
    StoredData.copy(format, "members", directory);

    MemberState state = new MembersFile(directory, Runnable::run, NO_ERRORS).lastStoredState();

    assertEquals(1, state.lists().size());
    assertEquals(Set.of(NodeName.of("alpha"), BETA, GAMMA), state.lists().getFirst().nodes());
    assertEquals(Set.of(GAMMA), state.lists().getFirst().witnesses());
    assertTrue(state.lists().getFirst().quorum());
    assertEquals(List.of("SELF_FENCE"), state.protections().stream().map(Enum::name).toList());
    assertEquals(
        new MemberState.PeerRecord(MemberState.Activity.ACTIVE, new Generation(generation), true),
        state.peers().get(BETA));
    assertEquals(MemberState.Activity.IDLE, state.peers().get(GAMMA).activity());
    assertEquals(
        format >= 5 ? List.of("198.51.100.6", "198.51.100.7") : List.of(),
        state.profiles().values().stream().flatMap(it -> it.addresses().stream()).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "3, 1799381264, 1799381265",
    "4, 1799358447, 1799358449",
    "5, 1799358461, 1799358461",
    "6, 1799358457, 1799358460",
    "7, 1799381489, 1799381489"
  })
  void fencingKeepsTheGenerationsAndRequestsOfThePeers(int format, long bob, long carol)
      throws IOException {
    StoredData.copy(format, "fencing", directory);

    assertEquals(
        Map.of(BOB, new Generation(bob), CAROL, new Generation(carol)),
        new PeerGenerationsFile(directory, Runnable::run, NO_ERRORS).lastStored());
    MemberState state = new MembersFile(directory, Runnable::run, NO_ERRORS).lastStoredState();
    assertEquals(
        format >= 6 ? List.of(new Generation(bob)) : List.of(),
        state.requests().values().stream().map(it -> it.generation()).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "4, 2598986261, 1799358480, 3510219759084",
    "5, 2278642711, 1799381292, 6424667349193",
    "6, 2278642711, 1799381384, 6516485642934",
    "7, 2598986261, 1799358100, 3108662567451"
  })
  void restartKeepsTheAbsentPeerTheMoveAndTheRole(
      int format, long boot, long generation, long until) throws IOException {
    RestartState state =
        new RestartStateFile(StoredData.copy(format, "restart", directory), boot)
            .readAndDelete(new Generation(generation)::equals)
            .orElseThrow();

    GroupName group = new GroupName("Svc::b");
    assertEquals(new Moment(until), state.until());
    assertTrue(state.majorityDecided() && state.clusterFormed());
    assertEquals(List.of(CAROL), state.peers().stream().map(it -> it.name()).toList());
    assertEquals(RestartState.Reason.IDLE, state.peers().getFirst().reason());
    assertEquals(Duration.ofSeconds(10), state.peers().getFirst().voteTimeout());
    assertEquals(Map.of(group, Moment.NEVER), state.manualMoves());
    assertEquals("MASTER", state.roles().get(group).name());
  }

  @ParameterizedTest
  @CsvSource({"6, Gu8z-t", "7, 50_PO6"})
  void missedChangeIsStillKnown(int format, String id) throws IOException {
    StoredData.copy(format, "missed", directory);

    NewerChange change =
        new NewerChangeFile(directory, Runnable::run, NO_ERRORS).lastStored().orElseThrow();

    assertEquals(NodeName.of("alpha"), change.peer());
    assertEquals(id, change.summary().id());
    assertTrue(change.summary().supersedes(change.base()));
    assertFalse(change.caughtUp());
  }

  @ParameterizedTest
  @CsvSource({
    "6, 0x4a72df8f9848d62d, 0x1a2f37d8796, 0x79fc437670c8f5c8, 7728284184766242887, 0x3000440",
    "7, 0x62a7ed0b0c041e69, 0x1a2f21b3337, 0x3b06762ec9a37502, 7728184030128496711, 0x30004b0"
  })
  void recordOfADatabaseIsTheSameOnBothDataNodes(
      int format, long id, long round, long proposer, String system, long offset)
      throws IOException {
    StoredData.copy(format, "database", directory);

    StoredCopy copy = readRecord("alice");

    assertEquals(id, copy.id());
    assertEquals(new Ballot(round, proposer), copy.promised());
    assertEquals(copy.promised(), copy.accepted());
    ReplicationRecord record = copy.record().orElseThrow();
    assertEquals(4, record.version());
    assertEquals(BOB, record.primary());
    assertEquals("198.51.100.6:5432", record.address());
    assertEquals(Optional.of(ALICE), record.replica());
    assertEquals(ReplicationRecord.Lineage.of(1, system, List.of(ALICE, BOB)), record.lineage());
    assertEquals(new LogPosition(2, offset), record.position());
    assertEquals(Set.of(ALICE, BOB, CAROL), record.voters().current().keySet());
    assertEquals(id, record.voters().current().get(ALICE));
    assertEquals(copy.record(), readRecord("bob").record());
  }

  private StoredCopy readRecord(String node) throws IOException {
    return new ReplicationFile(directory.resolve(node), "primary::postgresql::15/main")
        .read(NO_ERRORS)
        .orElseThrow();
  }
}
