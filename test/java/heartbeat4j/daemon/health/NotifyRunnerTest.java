package heartbeat4j.daemon.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.HealthConfig.Notify;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs real notify commands, which record their arguments and environment in a file. */
@Tag("slow")
class NotifyRunnerTest {
  private static final GroupName WEB = new GroupName("192.0.2.10");
  private static final GroupName MAIL = new GroupName("192.0.2.11");
  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir private Path directory;

  private final ConcurrentLinkedQueue<Notice> log = new ConcurrentLinkedQueue<>();
  private NotifyRunner notifier;

  @BeforeEach
  void createNotifier() {
    createNotifier(LONG);
  }

  private void createNotifier(Duration stopMax) {
    notifier =
        new NotifyRunner(
            new OperatorCommands(directory, directory.resolve("run")), log::add, stopMax);
  }

  @AfterEach
  void tearDown() {
    notifier.close();
  }

  private String script(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.writeString(file, "#!/bin/sh\n" + text + "\n");
    assertTrue(file.toFile().setExecutable(true, false));
    return file.toString();
  }

  private static Notify notifyCommand(Optional<Role> role, String command) {
    return notifyCommand(role, Optional.empty(), command, LONG);
  }

  private static Notify notifyCommand(
      Optional<Role> role, Optional<GroupName> group, String command, Duration timeout) {
    return new Notify(role, group, command, System.getProperty("user.name"), timeout);
  }

  private void configure(Notify... notifies) {
    notifier.configure(
        new NotifyRunner.Config(
            List.of(notifies),
            Map.of("PATH", "/usr/bin:/bin", "HA_PEER", "bob"),
            Map.of(WEB, 100)));
  }

  private void reportRole(GroupName group, Role role) {
    notifier.queueRoleChange(new Action.NotifyRole(group, role, Optional.empty(), "it was so"));
  }

  private List<String> recordedLines() {
    try {
      Path file = directory.resolve("told");
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void await(Predicate<List<String>> condition) throws InterruptedException {
    long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (!condition.test(recordedLines())) {
      assertTrue(System.nanoTime() < end, () -> recordedLines() + "; log: " + log);
      Thread.sleep(Duration.ofMillis(10));
    }
  }

  @Test
  void roleCommandRunsBeforeTheGenericOneWhichGetsKeepalivedArguments() throws Exception {
    String recorder = script("tell", "echo \"$# $*\" >>told");
    configure(
        notifyCommand(Optional.empty(), recorder + " all"),
        notifyCommand(Optional.of(Role.BACKUP), recorder + " backup"),
        notifyCommand(Optional.of(Role.MASTER), recorder + " master"));

    reportRole(WEB, Role.MASTER);

    await(lines -> lines.size() == 2);
    assertEquals(List.of("1 master", "5 all INSTANCE 192.0.2.10 MASTER 100"), recordedLines());
  }

  @Test
  void repeatedMasterRunsTheCommandsAgainEachTime() throws Exception {
    String recorder = script("tell", "echo \"$HA_SEQUENCE $HA_OLD_ROLE>$HA_ROLE\" >>told");
    configure(notifyCommand(Optional.of(Role.MASTER), recorder));
    var repeat = new Action.NotifyRole(WEB, Role.MASTER, Optional.of(Role.MASTER), "twice");
    reportRole(WEB, Role.MASTER);
    await(lines -> lines.size() == 1);

    notifier.queueRoleChange(repeat);
    await(lines -> lines.size() == 2);
    notifier.queueRoleChange(repeat);

    await(lines -> lines.size() == 3);
    assertEquals(List.of("1 >MASTER", "2 MASTER>MASTER", "3 MASTER>MASTER"), recordedLines());
  }

  @Test
  void environmentContainsTheRoleChangeAndItsReason() throws Exception {
    configure(
        notifyCommand(
            Optional.empty(),
            script(
                "tell",
                "echo \"$HA_SEQUENCE $HA_GROUP [$HA_OLD_ROLE] $HA_ROLE:"
                    + " $HA_REASON, $HA_PEER\" >>told")));
    reportRole(WEB, Role.BACKUP);
    await(lines -> lines.size() == 1);
    reportRole(WEB, Role.MASTER);
    await(lines -> lines.size() == 2);

    assertEquals(
        List.of(
            "1 192.0.2.10 [] BACKUP: it was so, bob",
            "2 192.0.2.10 [BACKUP] MASTER: it was so, bob"),
        recordedLines());
  }

  @Test
  void changesDuringACommandAreCoalescedToTheNewestRole() throws Exception {
    String slow =
        script(
            "slow", "echo \"$2 $3 $HA_OLD_ROLE\" >>told; while [ ! -e go ]; do sleep 0.01; done");
    configure(notifyCommand(Optional.empty(), slow));
    reportRole(WEB, Role.MASTER);
    reportRole(MAIL, Role.MASTER);
    await(lines -> lines.size() == 2);

    reportRole(WEB, Role.BACKUP);
    reportRole(WEB, Role.MASTER);
    reportRole(MAIL, Role.BACKUP);
    reportRole(MAIL, Role.FAULT);
    Files.createFile(directory.resolve("go"));

    await(lines -> lines.size() == 3);
    reportRole(WEB, Role.BACKUP);
    await(lines -> lines.size() == 4);
    assertEquals(
        List.of("192.0.2.11 FAULT MASTER", "192.0.2.10 BACKUP MASTER"),
        recordedLines().subList(2, 4));
  }

  @Test
  void commandForOneGroupIsNotRunForOthers() throws Exception {
    String recorder = script("tell", "echo \"$2\" >>told");
    configure(notifyCommand(Optional.empty(), Optional.of(MAIL), recorder, LONG));

    reportRole(WEB, Role.MASTER);
    reportRole(MAIL, Role.MASTER);

    await(lines -> !lines.isEmpty());
    notifier.close();
    assertEquals(List.of("192.0.2.11"), recordedLines());
  }

  @Test
  void aHangingCommandIsKilledAndTheNextOneRuns() throws Exception {
    String hangs = script("hangs", "echo no route >&2; exec sleep 100000");
    String recorder = script("tell", "echo \"$3\" >>told");
    configure(
        notifyCommand(Optional.of(Role.MASTER), Optional.empty(), hangs, Duration.ofSeconds(2)),
        notifyCommand(Optional.empty(), recorder));

    reportRole(WEB, Role.MASTER);

    await(lines -> lines.equals(List.of("MASTER")));
    assertTrue(
        log.contains(
            new Notice(
                Notice.Level.WARN,
                hangs + " (192.0.2.10 is MASTER) failed",
                "killed: timed out after 2 s; last error output: " + ScriptText.mark("no route"))),
        log.toString());
  }

  @Test
  void shutdownWaitsForTheStopNotification() throws Exception {
    configure(
        notifyCommand(Optional.of(Role.STOP), script("tell", "sleep 0.3; echo stopped >>told")));
    reportRole(WEB, Role.MASTER);
    reportRole(WEB, Role.STOP);

    notifier.close();

    assertEquals(List.of("stopped"), recordedLines());
  }

  @Test
  void stopIsNotifiedAlthoughAnEarlierCommandHangs() throws Exception {
    createNotifier(Duration.ofSeconds(3));
    configure(
        notifyCommand(
            Optional.of(Role.MASTER), script("hangs", "echo master >>told; exec sleep 100000")),
        notifyCommand(Optional.of(Role.STOP), script("tell", "echo stopped >>told")));
    reportRole(WEB, Role.MASTER);
    await(lines -> lines.size() == 1);
    reportRole(WEB, Role.STOP);

    notifier.close();

    assertEquals(List.of("master", "stopped"), recordedLines());
  }

  @Test
  void shutdownWithoutAStopNotificationDoesNotWait() throws Exception {
    configure(
        notifyCommand(Optional.empty(), script("hangs", "echo begun >>told; exec sleep 100000")));
    reportRole(WEB, Role.MASTER);
    await(lines -> lines.size() == 1);

    // If close() waited for the command, it would block for minutes.
    notifier.close();

    assertEquals(List.of("begun"), recordedLines());
  }

  private Notify recording(String name, Optional<Role> role) throws IOException {
    String text =
        "echo \"%s $HA_SEQUENCE $HA_GROUP [$HA_OLD_ROLE] $HA_ROLE\" >>told".formatted(name);
    return notifyCommand(role, script(name, text));
  }

  @Test
  void onlyCommandsThatAReloadAddsGetTheCurrentRole() throws Exception {
    Notify old = recording("old", Optional.empty());
    Notify master = recording("master", Optional.of(Role.MASTER));
    Notify backup = recording("backup", Optional.of(Role.BACKUP));
    Notify added = recording("added", Optional.empty());
    configure(old);
    reportRole(WEB, Role.BACKUP);
    await(lines -> lines.size() == 1);
    reportRole(WEB, Role.MASTER);
    await(lines -> lines.size() == 2);

    Notify edited = notifyCommand(old.role(), Optional.of(WEB), old.command(), LONG.plusSeconds(1));
    configure(edited, backup, master, added);

    await(lines -> lines.size() >= 4);
    assertEquals(
        List.of("master 2 192.0.2.10 [] MASTER", "added 2 192.0.2.10 [] MASTER"),
        recordedLines().subList(2, 4));
  }

  @Test
  void addedCommandGetsNoInitialRoleForARemovedGroup() throws Exception {
    configure();
    reportRole(WEB, Role.BACKUP);
    reportRole(MAIL, Role.MASTER);

    configure(recording("added", Optional.empty()));
    reportRole(MAIL, Role.STOP);

    await(lines -> lines.size() >= 2);
    assertEquals(
        List.of("added 1 192.0.2.10 [] BACKUP", "added 3 192.0.2.11 [MASTER] STOP"),
        recordedLines().stream().sorted().toList());
  }

  @Test
  void anAddedCommandWaitsForItsTurnAndGetsOnlyTheNewestRole() throws Exception {
    Notify slow =
        notifyCommand(
            Optional.of(Role.MASTER),
            script("slow", "echo slow >>told; while [ ! -e go ]; do sleep 0.01; done"));
    Notify added = recording("added", Optional.empty());
    configure(slow);
    reportRole(WEB, Role.MASTER);
    await(lines -> lines.size() == 1);

    configure(slow, added);
    reportRole(WEB, Role.BACKUP);
    Files.createFile(directory.resolve("go"));

    await(lines -> lines.size() >= 2);
    reportRole(WEB, Role.STOP);
    notifier.close();
    assertEquals(
        List.of("slow", "added 2 192.0.2.10 [MASTER] BACKUP", "added 3 192.0.2.10 [BACKUP] STOP"),
        recordedLines());
  }
}
