package heartbeat4j.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.HealthConfig.Notify;
import heartbeat4j.core.Notice;
import heartbeat4j.core.ScriptText;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Role;
import heartbeat4j.host.process.OperatorCommands;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/** Real commands are told; what they write down is what they learned. */
@Tag("slow")
class NotifyRunnerTest {
    private static final GroupName WEB = new GroupName("192.0.2.10");
    private static final GroupName MAIL = new GroupName("192.0.2.11");
    private static final Duration LONG = Duration.ofMinutes(2);

    @TempDir private Path folder;

    private final ConcurrentLinkedQueue<Notice> log = new ConcurrentLinkedQueue<>();
    private NotifyRunner notifier;

    @BeforeEach
    void begin() {
        begin(LONG);
    }

    private void begin(Duration stopMax) {
        notifier =
                new NotifyRunner(
                        new OperatorCommands(folder, folder.resolve("run")), log::add, stopMax);
    }

    @AfterEach
    void end() {
        notifier.close();
    }

    private String script(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        assertTrue(file.toFile().setExecutable(true, false));
        return file.toString();
    }

    private static Notify notify(Optional<Role> role, String command) {
        return notify(role, Optional.empty(), command, LONG);
    }

    private static Notify notify(
            Optional<Role> role, Optional<GroupName> group, String command, Duration timeout) {
        return new Notify(role, group, command, System.getProperty("user.name"), timeout);
    }

    private void keep(Notify... notifies) {
        notifier.configure(
                new NotifyRunner.Config(
                        List.of(notifies),
                        Map.of("PATH", "/usr/bin:/bin", "HA_PEER", "bob"),
                        Map.of(WEB, 100)));
    }

    private void tell(GroupName group, Role role) {
        notifier.report(new Action.NotifyRole(group, role, Optional.empty(), "it was so"));
    }

    private List<String> told() {
        try {
            Path file = folder.resolve("told");
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void await(Predicate<List<String>> holds) throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (!holds.test(told())) {
            assertTrue(System.nanoTime() < end, () -> told() + "; log: " + log);
            Thread.sleep(Duration.ofMillis(10));
        }
    }

    @Test
    void theSpecificCommandComesFirstAndTheGeneralOneIsCalledAsByKeepalived() throws Exception {
        String tell = script("tell", "echo \"$# $*\" >>told");
        keep(
                notify(Optional.empty(), tell + " all"),
                notify(Optional.of(Role.BACKUP), tell + " backup"),
                notify(Optional.of(Role.MASTER), tell + " master"));

        tell(WEB, Role.MASTER);

        await(lines -> lines.size() == 2);
        assertEquals(List.of("1 master", "5 all INSTANCE 192.0.2.10 MASTER 100"), told());
    }

    @Test
    void theEnvironmentTellsWhatChangedAndWhy() throws Exception {
        keep(
                notify(
                        Optional.empty(),
                        script(
                                "tell",
                                "echo \"$HA_SEQUENCE $HA_GROUP [$HA_OLD_ROLE] $HA_ROLE:"
                                        + " $HA_REASON, $HA_PEER\" >>told")));
        tell(WEB, Role.BACKUP);
        await(lines -> lines.size() == 1);
        tell(WEB, Role.MASTER);
        await(lines -> lines.size() == 2);

        assertEquals(
                List.of(
                        "1 192.0.2.10 [] BACKUP: it was so, bob",
                        "2 192.0.2.10 [BACKUP] MASTER: it was so, bob"),
                told());
    }

    @Test
    void whileACommandRunsOnlyTheNewestChangeWaitsAndNoneThatIsKnown() throws Exception {
        String slow =
                script(
                        "slow",
                        "echo \"$2 $3 $HA_OLD_ROLE\" >>told;"
                                + " while [ ! -e go ]; do sleep 0.01; done");
        keep(notify(Optional.empty(), slow));
        tell(WEB, Role.MASTER);
        tell(MAIL, Role.MASTER);
        await(lines -> lines.size() == 2);

        tell(WEB, Role.BACKUP);
        tell(WEB, Role.MASTER);
        tell(MAIL, Role.BACKUP);
        tell(MAIL, Role.FAULT);
        Files.createFile(folder.resolve("go"));

        await(lines -> lines.size() == 3);
        tell(WEB, Role.BACKUP);
        await(lines -> lines.size() == 4);
        assertEquals(
                List.of("192.0.2.11 FAULT MASTER", "192.0.2.10 BACKUP MASTER"),
                told().subList(2, 4));
    }

    @Test
    void aCommandForOneGroupIsNotToldOfOthers() throws Exception {
        String tell = script("tell", "echo \"$2\" >>told");
        keep(notify(Optional.empty(), Optional.of(MAIL), tell, LONG));

        tell(WEB, Role.MASTER);
        tell(MAIL, Role.MASTER);

        await(lines -> !lines.isEmpty());
        notifier.close();
        assertEquals(List.of("192.0.2.11"), told());
    }

    @Test
    void aHangingCommandIsKilledAndTheNextOneRuns() throws Exception {
        String hangs = script("hangs", "echo no route >&2; exec sleep 100000");
        String tell = script("tell", "echo \"$3\" >>told");
        keep(
                notify(Optional.of(Role.MASTER), Optional.empty(), hangs, Duration.ofSeconds(2)),
                notify(Optional.empty(), tell));

        tell(WEB, Role.MASTER);

        await(lines -> lines.equals(List.of("MASTER")));
        assertTrue(
                log.contains(
                        new Notice(
                                Notice.Level.WARN,
                                hangs + " (192.0.2.10 is MASTER) failed",
                                "killed: timed out after 2 s; last error output: "
                                        + ScriptText.mark("no route"))),
                log.toString());
    }

    @Test
    void theEndOfTheDaemonWaitsForItsLastWord() throws Exception {
        keep(notify(Optional.of(Role.STOP), script("tell", "sleep 0.3; echo stopped >>told")));
        tell(WEB, Role.MASTER);
        tell(WEB, Role.STOP);

        notifier.close();

        assertEquals(List.of("stopped"), told());
    }

    @Test
    void theLastWordIsToldAlthoughAnEarlierCommandHangs() throws Exception {
        begin(Duration.ofSeconds(3));
        keep(
                notify(
                        Optional.of(Role.MASTER),
                        script("hangs", "echo master >>told; exec sleep 100000")),
                notify(Optional.of(Role.STOP), script("tell", "echo stopped >>told")));
        tell(WEB, Role.MASTER);
        await(lines -> lines.size() == 1);
        tell(WEB, Role.STOP);

        notifier.close();

        assertEquals(List.of("master", "stopped"), told());
    }

    @Test
    void aDaemonThatEndsWithoutALastWordWaitsForNothing() throws Exception {
        keep(notify(Optional.empty(), script("hangs", "echo begun >>told; exec sleep 100000")));
        tell(WEB, Role.MASTER);
        await(lines -> lines.size() == 1);

        // It would wait for minutes.
        notifier.close();

        assertEquals(List.of("begun"), told());
    }

    private Notify recording(String name, Optional<Role> role) throws IOException {
        String text =
                "echo \"%s $HA_SEQUENCE $HA_GROUP [$HA_OLD_ROLE] $HA_ROLE\" >>told".formatted(name);
        return notify(role, script(name, text));
    }

    @Test
    void onlyCommandsThatAReloadAddsGetTheCurrentRole() throws Exception {
        Notify old = recording("old", Optional.empty());
        Notify master = recording("master", Optional.of(Role.MASTER));
        Notify backup = recording("backup", Optional.of(Role.BACKUP));
        Notify added = recording("added", Optional.empty());
        keep(old);
        tell(WEB, Role.BACKUP);
        await(lines -> lines.size() == 1);
        tell(WEB, Role.MASTER);
        await(lines -> lines.size() == 2);

        Notify edited = notify(old.role(), Optional.of(WEB), old.command(), LONG.plusSeconds(1));
        keep(edited, backup, master, added);

        await(lines -> lines.size() >= 4);
        assertEquals(
                List.of("master 2 192.0.2.10 [] MASTER", "added 2 192.0.2.10 [] MASTER"),
                told().subList(2, 4));
    }

    @Test
    void theFirstCommandOfAClusterIsNotToldOfGroupsThatTheReloadRemoves() throws Exception {
        keep();
        tell(WEB, Role.BACKUP);
        tell(MAIL, Role.MASTER);

        keep(recording("added", Optional.empty()));
        tell(MAIL, Role.STOP);

        await(lines -> lines.size() >= 2);
        assertEquals(
                List.of("added 1 192.0.2.10 [] BACKUP", "added 3 192.0.2.11 [MASTER] STOP"),
                told().stream().sorted().toList());
    }

    @Test
    void anAddedCommandWaitsForItsTurnAndGetsOnlyTheNewestRole() throws Exception {
        Notify slow =
                notify(
                        Optional.of(Role.MASTER),
                        script("slow", "echo slow >>told; while [ ! -e go ]; do sleep 0.01; done"));
        Notify added = recording("added", Optional.empty());
        keep(slow);
        tell(WEB, Role.MASTER);
        await(lines -> lines.size() == 1);

        keep(slow, added);
        tell(WEB, Role.BACKUP);
        Files.createFile(folder.resolve("go"));

        await(lines -> lines.size() >= 2);
        tell(WEB, Role.STOP);
        notifier.close();
        assertEquals(
                List.of(
                        "slow",
                        "added 2 192.0.2.10 [MASTER] BACKUP",
                        "added 3 192.0.2.10 [BACKUP] STOP"),
                told());
    }
}
