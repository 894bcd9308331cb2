package heartbeat4j.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.membership.RestartState.Failure;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state of a planned restart reaches the next daemon of the same boot, and no other. */
class RestartStateFileTest {
  private static final long BOOT = 7;
  private static final Generation WRITER = new Generation(41);
  private static final RestartState STATE =
      new RestartState(
          new Moment(900),
          /* majorityDecided= */ true,
          /* clusterFormed= */ true,
          List.of(
              new RestartState.AbsentPeer(
                  NodeName.of("bob"),
                  RestartState.Reason.OFF,
                  new Generation(3),
                  17,
                  new Moment(500),
                  Duration.ofSeconds(8),
                  new Generation(4))),
          Map.of(
              new GroupName("web"),
              Moment.NEVER,
              new GroupName("IPaddr::192.0.2.10/24"),
              new Moment(700)),
          List.of(
              new Failure(new GroupName("mail"), OptionalInt.of(1), new Moment(300)),
              new Failure(new GroupName("Svc::a"), OptionalInt.empty(), new Moment(400))),
          Map.of(new GroupName("web"), Role.MASTER, new GroupName("mail"), Role.BACKUP));

  @TempDir private Path directory;

  @BeforeEach
  void write() {
    new RestartStateFile(directory, BOOT).write(WRITER, STATE);
  }

  private Optional<RestartState> take(long boot, Generation predecessor) {
    return new RestartStateFile(directory, boot).readAndDelete(predecessor::equals);
  }

  @Test
  void stateIsConsumedByTheFirstRead() {
    assertEquals(Optional.of(STATE), take(BOOT, WRITER));
    assertEquals(Optional.empty(), take(BOOT, WRITER));
  }

  @Test
  void unfinishedStartupWaitIsReadBackAndKeepsTheFormatOfEarlierVersions() throws IOException {
    Path file = directory.resolve("restart_state");
    String formed = Files.readString(file);
    RestartState waiting =
        new RestartState(
            STATE.until(),
            STATE.majorityDecided(),
            /* clusterFormed= */ false,
            STATE.peers(),
            STATE.manualMoves(),
            STATE.failures(),
            STATE.roles());

    new RestartStateFile(directory, BOOT).write(WRITER, waiting);

    assertEquals(formed, Files.readString(file));
    assertEquals(Optional.of(waiting), take(BOOT, WRITER));
  }

  @Test
  void failuresAddNoLineThatEarlierVersionsWouldReject() throws IOException {
    assertEquals(
        """
        7 41 900 true
        bob OFF 3 17 500 8000000000 4
        move 700 IPaddr::192.0.2.10/24
        move never web
        role BACKUP mail
        role MASTER web
        """,
        Files.readString(directory.resolve("restart_state")));
  }

  @Test
  void failuresThatAnEarlierVersionHasLeftBehindAreIgnored() throws IOException {
    Files.writeString(directory.resolve("restart_state"), "7 42 2000 true\n");

    assertEquals(List.of(), take(BOOT, new Generation(42)).orElseThrow().failures());
  }

  @Test
  void stateOfAnotherBootIsIgnored() {
    assertEquals(Optional.empty(), take(BOOT + 1, WRITER));
  }

  @Test
  void stateIsIgnoredIfAnotherDaemonHasRunSince() {
    assertEquals(Optional.empty(), take(BOOT, new Generation(42)));
  }

  @Test
  void damagedFileIsIgnored() throws IOException {
    Files.writeString(
        directory.resolve("restart_state"), "carol OFF 1\n", StandardOpenOption.APPEND);

    assertEquals(Optional.empty(), take(BOOT, WRITER));
  }
}
