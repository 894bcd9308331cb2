package heartbeat4j.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.SettingHistory;
import heartbeat4j.protocol.model.step.AdminState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminStateFileTest {
  private static final String ROW = "standby bob on 1800000000 alice root 1800000000 60000";
  private static final AdminState STATE =
      new AdminState(List.of(AdminSetting.parse(ROW).orElseThrow()), List.of("Zk3x0P"));

  @TempDir private Path directory;
  private final List<String> errors = new ArrayList<>();

  private AdminStateFile open() {
    return new AdminStateFile(directory, Runnable::run, errors::add);
  }

  private Optional<Duration> leftAt(long unixSeconds) {
    return open().stateAt(unixSeconds).settings().getFirst().left();
  }

  @Test
  void missingFileYieldsNoSettingsAndNoError() {
    assertEquals(AdminState.NONE, open().stateAt(1000));
    assertEquals(List.of(), errors);
  }

  @Test
  void stateSurvivesReopeningTheFile() throws IOException {
    open().storeAsync(STATE, 1000);

    assertEquals(STATE, open().stateAt(1000));
    assertEquals(
        List.of("saved 1000", "unprobed Zk3x0P", ROW),
        Files.readAllLines(directory.resolve("admin_state")));
  }

  @Test
  void resourcesAndHistoryAreStoredInASeparateDetailsFile() throws IOException {
    AdminSetting setting = STATE.settings().getFirst().withResources(List.of("aaaaaa", "bbbbbb"));
    SettingHistory history = SettingHistory.parse("5 alice 7").orElseThrow();
    AdminState state = new AdminState(List.of(setting), List.of(), history, List.of("cccccc"));

    open().storeAsync(state, 1000);

    assertEquals(state, open().stateAt(1000));
    assertEquals(
        List.of("saved 1000", "history 5 alice 7", "known cccccc", ROW, "follows aaaaaa,bbbbbb"),
        Files.readAllLines(directory.resolve("admin_details")));
    assertEquals(
        List.of("saved 1000", "standby bob on 1800000000 alice root 1800000000 60000"),
        Files.readAllLines(directory.resolve("admin_state")));
    assertEquals(List.of(), errors);
  }

  @Test
  void historyOfADamagedFileIsDiscarded() throws IOException {
    Files.write(directory.resolve("admin_state"), List.of("history 9 alice 9", "disabled web"));

    assertEquals(SettingHistory.NONE, open().stateAt(1000).history());
  }

  @Test
  void remainingTimeShrinksWithDowntimeAndNeverGrowsWhenTheClockGoesBack() {
    open().storeAsync(STATE, 1000);

    assertEquals(Optional.of(Duration.ofSeconds(15)), leftAt(1045));
    assertEquals(Optional.of(Duration.ZERO), leftAt(5000));
    assertEquals(Optional.of(Duration.ofSeconds(60)), leftAt(10));
  }

  @Test
  void aDamagedLineIsReportedAndTheRestIsKept() throws IOException {
    Path file = directory.resolve("admin_state");
    Files.write(file, List.of("saved 1000", "disabled web", "unprobed Zk3x0P", ROW));

    assertEquals(STATE, open().stateAt(1000));
    assertEquals(
        List.of(file + ":2: damaged line ignored; check the settings in ha status"), errors);
  }

  @Test
  void failedWriteIsRepeated() throws IOException {
    Path state = Files.createFile(directory.resolve("state"));
    AdminStateFile file = new AdminStateFile(state, Runnable::run, errors::add);
    file.storeAsync(STATE, 1000);
    Files.delete(state);
    Files.createDirectory(state);

    file.retryFailedWrite(new Moment(0));

    assertEquals(STATE, new AdminStateFile(state, Runnable::run, errors::add).stateAt(1000));
  }
}
