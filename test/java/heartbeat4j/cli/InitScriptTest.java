package heartbeat4j.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Runs the init script with commands in heartbeat's place that write down what they are asked. */
class InitScriptTest {
    @TempDir private Path folder;

    record Outcome(int code, String output, List<String> asked) {}

    @BeforeEach
    void install() throws IOException {
        // "heartbeat -s" answers what the file says.
        program("heartbeat", "[ \"$1\" != -s ] || exit \"$(cat " + folder.resolve("state") + ")\"");
        program("ha", "");
        program("hb_standby", "");
        Files.writeString(folder.resolve("state"), "0");
        Files.writeString(folder.resolve("ha.cf"), "auto_failback on\n");
    }

    private void program(String name, String then) throws IOException {
        Path program = folder.resolve(name);
        String note = "echo \"" + name + " $*\" >>" + folder.resolve("asked");
        Files.writeString(program, "#!/bin/sh\n" + note + "\n" + then + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Outcome run(String... words) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("sh", "src/main/deb/heartbeat.init");
        builder.command().addAll(List.of(words));
        builder.environment().put("HEARTBEAT", folder.resolve("heartbeat").toString());
        builder.environment().put("HA_DIR", folder.toString());
        Process process = builder.redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = process.waitFor();
        Path asked = folder.resolve("asked");
        List<String> lines = Files.exists(asked) ? Files.readAllLines(asked) : List.of();
        Files.deleteIfExists(asked);
        return new Outcome(code, said, lines);
    }

    @ParameterizedTest
    @CsvSource({
        "start,         heartbeat",
        "stop,          heartbeat -k",
        "reload,        heartbeat -r",
        "force-reload,  heartbeat -r",
        "status,        heartbeat -s",
        "restart,       ha restart --stop|heartbeat",
        "try-restart,   heartbeat -s|ha restart --stop|heartbeat",
        "condrestart,   heartbeat -s|ha restart --stop|heartbeat",
        "standby,       heartbeat -s|hb_standby",
    })
    void eachWordDoesWhatLsbSays(String word, String asked) throws Exception {
        Outcome outcome = run(word);

        assertEquals(0, outcome.code(), outcome.output());
        assertEquals(
                List.of(asked.split("\\|")), outcome.asked().stream().map(String::strip).toList());
    }

    @Test
    void refusedRestartFailsAndLeavesTheDaemonAlone() throws Exception {
        program("ha", "echo refused; exit 1");

        Outcome outcome = run("restart");

        assertEquals(1, outcome.code());
        assertTrue(outcome.output().contains("refused"), outcome.output());
        assertEquals(List.of("ha restart --stop", "heartbeat -s"), outcome.asked());
    }

    @Test
    void unknownWordIsAnExcessOrWrongArgument() throws Exception {
        for (List<String> words : List.of(List.of("begin"), List.<String>of())) {
            Outcome outcome = run(words.toArray(String[]::new));

            assertEquals(2, outcome.code());
            assertTrue(outcome.output().contains("try-restart"), outcome.output());
            assertEquals(List.of(), outcome.asked());
        }
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void statusOfADaemonThatDoesNotRunIsPassedOn(String code) throws Exception {
        Files.writeString(folder.resolve("state"), code);

        assertEquals(Integer.parseInt(code), run("status").code());
        Outcome restarted = run("try-restart");

        assertEquals(0, restarted.code());
        assertEquals(List.of("heartbeat -s"), restarted.asked());
    }

    @Test
    void withoutConfigurationNothingStartsButWhatRunsIsStoppedAndSeen() throws Exception {
        Files.delete(folder.resolve("ha.cf"));
        Files.writeString(folder.resolve("state"), "3");

        assertEquals(3, run("status").code());
        assertEquals(List.of("heartbeat -k"), run("stop").asked());
        for (String word : List.of("start", "restart", "try-restart", "reload")) {
            Outcome outcome = run(word);

            // The installation of a package, which starts it, must not fail.
            assertEquals(0, outcome.code());
            assertTrue(outcome.output().contains("not configured"), outcome.output());
            assertEquals(List.of(), outcome.asked());
        }
    }

    @Test
    void aRemovedPackageRunsNothing() throws Exception {
        Files.delete(folder.resolve("heartbeat"));

        assertEquals(3, run("status").code());
        assertEquals(0, run("stop").code());
        assertEquals(0, run("start").code());
    }
}
