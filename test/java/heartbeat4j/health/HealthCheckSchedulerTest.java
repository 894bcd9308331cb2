package heartbeat4j.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.HealthConfig.Watch;
import heartbeat4j.config.model.Probe;
import heartbeat4j.core.CheckName;
import heartbeat4j.core.ScriptText;
import heartbeat4j.core.policy.Check;
import heartbeat4j.host.process.OperatorCommands;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Real commands, programs and files are looked at. */
class HealthCheckSchedulerTest {
    private static final Duration SOON = Duration.ofMillis(20);
    private static final Duration NEVER_AGAIN = Duration.ofDays(1);

    @TempDir private Path folder;

    private record Told(String name, boolean good, String words) {}

    private final BlockingQueue<Told> told = new LinkedBlockingQueue<>();
    private OperatorCommands commands;
    private HealthCheckScheduler watches;

    @BeforeEach
    void begin() {
        commands = new OperatorCommands(folder, folder.resolve("run"));
        watches =
                new HealthCheckScheduler(
                        commands,
                        card -> () -> new HealthProbe.Result(true, card.name()),
                        (name, answer) ->
                                told.add(new Told(name.text(), answer.good(), answer.detail())));
    }

    @AfterEach
    void end() {
        watches.end();
        commands.close();
    }

    private Probe.Script script(String text, Duration interval) throws IOException {
        Path file = folder.resolve("check" + Integer.toHexString(text.hashCode()));
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        assertTrue(file.toFile().setExecutable(true, false));
        return new Probe.Script(
                file.toString(), System.getProperty("user.name"), interval, Duration.ofMinutes(2));
    }

    private static Watch watch(String name, Probe probe) {
        return new Watch(
                probe, new Check(new CheckName(name), 2, 2, OptionalInt.empty(), List.of()));
    }

    private void keep(Watch... wanted) {
        watches.configure(List.of(wanted), Map.of("PATH", "/usr/bin:/bin"));
    }

    private Told next() throws InterruptedException {
        Told next = told.poll(60, TimeUnit.SECONDS);
        assertNotNull(next);
        return next;
    }

    private Told next(Predicate<Told> wanted) throws InterruptedException {
        Told next = next();
        while (!wanted.test(next)) {
            next = next();
        }
        return next;
    }

    /** Skips the results of checks that saw a change half done, such as a truncated file. */
    private void await(Told expected) throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        assertEquals(expected, next(it -> it.equals(expected) || System.nanoTime() - end > 0));
    }

    private String read(String file) throws IOException {
        Path path = folder.resolve(file);
        return Files.exists(path) ? Files.readString(path) : "";
    }

    @Test
    void aScriptIsRunAtOnceAndAgainAfterItsInterval() throws Exception {
        keep(watch("web", script("[ -e up ] || { echo refused >&2; exit 1; }", SOON)));
        assertEquals(new Told("web", false, "exit code 1: " + ScriptText.mark("refused")), next());

        Files.createFile(folder.resolve("up"));

        assertEquals("", next(Told::good).words());
    }

    @Test
    void aRunThatIsLateDelaysTheNextOne() throws Exception {
        keep(
                watch(
                        "slow",
                        script(
                                "mkdir one || { echo two at once; exit 1; }; sleep 0.1; rmdir one",
                                SOON)));

        for (int i = 0; i < 5; i++) {
            assertEquals(new Told("slow", true, ""), next());
        }
    }

    @Test
    void checksOfOneScriptAreAnsweredByOneRun() throws Exception {
        Probe script = script("echo run >>runs", NEVER_AGAIN);

        keep(watch("one", script), watch("two", script));

        assertEquals("one", next().name());
        assertEquals("two", next().name());
        assertEquals("run\n", read("runs"));
    }

    @Test
    void aReloadLeavesWhatStaysAloneEndsWhatGoesAndBeginsWhatComes() throws Exception {
        Watch stays = watch("stays", script("echo run >>runs", NEVER_AGAIN));
        Watch goes = watch("goes", script("echo $$ >pid; exec sleep 100000", SOON));
        keep(stays, goes);
        assertEquals("stays", next().name());
        while (read("pid").isEmpty()) {
            Thread.sleep(SOON);
        }

        keep(stays, watch("comes", script("exit 0", NEVER_AGAIN)), watch("too", stays.probe()));

        List<String> names = List.of(next().name(), next().name()).stream().sorted().toList();
        assertEquals(List.of("comes", "too"), names);
        assertEquals("run\n", read("runs"));
        commands.close();
        assertFalse(ProcessHandle.of(Long.parseLong(read("pid").strip())).isPresent());
        assertTrue(told.isEmpty(), told.toString());
    }

    @Test
    void aFileIsBadWhenItSaysSomethingElseThanZero() throws Exception {
        Path file = folder.resolve("flag");
        keep(watch("flag", new Probe.File(file.toString(), SOON)));
        assertEquals(new Told("flag", true, file + " does not exist"), next());

        Files.writeString(file, "maintenance\nuntil noon\n");
        assertEquals(file + " contains maintenance", next(it -> !it.good()).words());

        Files.writeString(file, "0\n");
        await(new Told("flag", true, file + " contains 0"));

        Files.delete(file);
        Files.createDirectory(file);
        await(new Told("flag", false, file + " is not a regular file"));
    }

    @Test
    void aProgramIsGoodWhileEnoughOfItsProcessesRun() throws Exception {
        Path program = folder.resolve("hb-watched");
        Files.copy(Path.of("/bin/sleep").toRealPath(), program);
        assertTrue(program.toFile().setExecutable(true));
        keep(watch("two", new Probe.Program("hb-watched", 2, SOON)));
        assertEquals(new Told("two", false, "no process hb-watched is running"), next());

        Process first = new ProcessBuilder(program.toString(), "100000").start();
        Process second = new ProcessBuilder(program.toString(), "100000").start();
        try {
            assertEquals("hb-watched is running", next(Told::good).words());

            first.destroyForcibly().waitFor();
            assertEquals(
                    "only 1 of 2 hb-watched processes are running", next(it -> !it.good()).words());
        } finally {
            first.destroyForcibly();
            second.destroyForcibly();
        }
    }

    @Test
    void anInterfaceIsLookedAtAgainWhenItChanges() throws Exception {
        keep(watch("eth1", new Probe.Interface("eth1")));
        assertEquals(new Told("eth1", true, "eth1"), next());

        watches.changed("eth1");
        watches.changed("eth7");

        assertEquals(new Told("eth1", true, "eth1"), next());
    }
}
