package heartbeat4j.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.protocol.model.resource.DrbdState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrbdStatesTest {
  private static final String DRBD_8 =
      """
      exists resource name:r0 role:Secondary suspended:no
      exists connection name:r0 peer-node-id:0 connection:StandAlone role:Unknown
      exists device name:r0 volume:0 minor:0 disk:UpToDate
      exists peer-device name:r0 peer-node-id:0 volume:0 replication:Off peer-disk:DUnknown \
      resync-suspended:no
      exists resource name:r01 role:Primary suspended:no
      exists connection name:r01 peer-node-id:0 conn-name:peer connection:Connected role:Secondary
      exists device name:r01 volume:0 minor:1 disk:UpToDate
      exists device name:r01 volume:1 minor:2 disk:UpToDate
      exists peer-device name:r01 peer-node-id:0 conn-name:peer volume:0 replication:Established \
      peer-disk:UpToDate resync-suspended:no
      exists peer-device name:r01 peer-node-id:0 conn-name:peer volume:1 replication:SyncSource \
      peer-disk:Inconsistent resync-suspended:no
      exists -
      """;

  /** Carol has no disk by design. */
  private static final String DRBD_9 =
      """
      exists resource name:r0 role:Secondary suspended:no force-io-failures:no may_promote:no \
      promotion_score:10102
      exists connection name:r0 peer-node-id:1 conn-name:alice connection:Connected role:Secondary
      exists connection name:r0 peer-node-id:2 conn-name:carol connection:Connected role:Primary
      exists device name:r0 volume:0 minor:0 backing_dev:/dev/vdb disk:UpToDate client:no quorum:yes
      exists peer-device name:r0 peer-node-id:1 conn-name:alice volume:0 replication:Established \
      peer-disk:UpToDate peer-client:no resync-suspended:no
      exists path name:r0 peer-node-id:1 conn-name:alice local:ipv4:203.0.113.6:7788 \
      peer:ipv4:203.0.113.5:7788 established:yes
      exists peer-device name:r0 peer-node-id:2 conn-name:carol volume:0 replication:Established \
      peer-disk:Diskless peer-client:yes resync-suspended:no
      exists -
      """;

  private static List<DrbdState> parse(String output, String resource) {
    FakeHostFacts host = new FakeHostFacts();
    host.scripts.add("drbddisk");
    var files = TestConfig.validate(TestConfig.HA_CF, host, "primary " + resource + "\n");
    return DrbdStates.parse(
        output, DrbdStates.findNames(TestConfig.assertAccepted(files).policy()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "httpd|[]",
        "drbddisk::r0|[r0 Secondary, UpToDate/DUnknown]",
        "drbddisk::r2|[r2 down]",
        "drbddisk|[r0 Secondary, UpToDate/DUnknown, r01 Primary, UpToDate/UpToDate+Inconsistent]"
      })
  void eachResourceOfHaresourcesIsFoundAndNoneOfTheseIsRedundant(String resource, String expected) {
    List<DrbdState> states = parse(DRBD_8, resource);

    assertEquals(
        expected, states.stream().map(it -> it.name() + " " + it.describe()).toList().toString());
    assertTrue(states.stream().noneMatch(DrbdState::isRedundant));
  }

  @Test
  void allIsDownWithoutAnyResource() {
    assertTrue(parse("exists -\n", "drbddisk").getFirst().isDown());
  }

  @Test
  void nodeWithoutADiskByDesignIsNoProblem() {
    assertTrue(parse(DRBD_9, "drbddisk::r0").getFirst().isRedundant());
  }

  @Test
  void secondaryMissesNoWriteWhileItReachesThePrimary() {
    String withoutAlice = DRBD_9.replace("peer-disk:UpToDate", "peer-disk:DUnknown");
    DrbdState state = parse(withoutAlice, "drbddisk::r0").getFirst();

    assertFalse(state.isRedundant());
    assertFalse(state.mayMissWrites());
    assertTrue(parse(DRBD_8, "drbddisk::r0").getFirst().mayMissWrites());
  }

  @ParameterizedTest
  @CsvSource({"sleep, 60", "false, ''", "/nonexistent, ''"})
  void programThatHangsOrFailsGivesNoResult(String program, String argument) {
    DrbdTools tools = new DrbdTools(Path.of("/nonexistent"), Duration.ofMillis(200));

    assertThrows(IOException.class, () -> tools.run(program, argument));
  }
}
