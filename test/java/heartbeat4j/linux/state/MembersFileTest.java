package heartbeat4j.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.policy.ProtectionLevel;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.MemberState.Activity;
import heartbeat4j.protocol.model.step.MemberState.PeerProfile;
import heartbeat4j.protocol.model.step.MemberState.PeerRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MembersFileTest {
  private static final String TEXT =
      "list 0 0 alice bob\nlist 1 1 carol alice "
          + "bob\nprotection fence_device\npeer bob foreign 17 1\nomitted_by bob\n";
  private static final MemberState STATE =
      new MemberState(
          List.of(
              MemberList.parse("0 0 alice bob").orElseThrow(),
              MemberList.parse("1 1 carol alice bob").orElseThrow()),
          Protection.of(true, false),
          new TreeMap<>(
              Map.of(
                  NodeName.of("bob"), new PeerRecord(Activity.FOREIGN, new Generation(17), true))),
          new TreeSet<>(List.of(NodeName.of("bob"))));

  @TempDir Path directory;
  private final List<String> errors = new ArrayList<>();

  private MembersFile open() {
    return new MembersFile(directory, _ -> {}, errors::add);
  }

  @Test
  void missingFileYieldsNoMembersAndNoError() {
    assertEquals(MemberState.NONE, open().lastStoredState());
    assertEquals(List.of(), errors);
  }

  @Test
  void promisedStateIsWrittenWithoutTheBackgroundWriter() throws IOException {
    open().store(STATE);

    assertEquals(TEXT, Files.readString(directory.resolve("members")));
    assertEquals(STATE, open().lastStoredState());
  }

  @Test
  void profilesAndRequestsOfPeersAreReadBack() {
    PeerProfile fenced =
        new PeerProfile(ProtectionLevel.FENCE_DEVICE, List.of("192.0.2.2", "fe80::2%eth0"));
    MemberState state =
        new MemberState(
            STATE.lists(),
            STATE.protections(),
            STATE.peers(),
            STATE.omittingPeers(),
            new TreeMap<>(
                Map.of(NodeName.of("bob"), fenced, NodeName.of("carol"), PeerProfile.UNKNOWN)),
            new TreeMap<>(
                Map.of(NodeName.of("bob"), new Echo(NodeName.of("bob"), new Generation(17), 300))));

    open().store(state);

    assertEquals(state, open().lastStoredState());
    assertEquals(List.of(), errors);
  }

  @Test
  void failedWriteIsReportedOnceAndRepeatedUntilItSucceeds() throws IOException {
    Path missing = directory.resolve("state");
    Files.writeString(missing, "not a directory");
    MembersFile file = new MembersFile(missing, Runnable::run, errors::add);
    errors.clear();
    Moment start = new Moment(0);
    file.store(STATE);
    file.retryFailedWrite(start);
    Files.delete(missing);
    Files.createDirectory(missing);

    file.retryFailedWrite(start.plus(Duration.ofMinutes(1)));

    assertEquals(TEXT, Files.readString(missing.resolve("members")));
    assertEquals(1, errors.size());
  }

  @Test
  void damagedLinesAreReportedAndTheOthersRead() throws IOException {
    Files.writeString(directory.resolve("members"), TEXT + "list 1 9 dave\npeer dave\n\n");

    assertEquals(STATE, open().lastStoredState());
    assertEquals(3, errors.size());
  }
}
