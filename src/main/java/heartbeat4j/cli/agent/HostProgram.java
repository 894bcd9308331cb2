package heartbeat4j.cli.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.cli.remote.NodeException;
import heartbeat4j.core.resource.ScriptResult;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the programs of this host that a cluster-wide command needs. */
final class HostProgram {
    /** As long as the systemd unit may take to stop; then the program is killed. */
    private static final Duration RUN_MAX = Duration.ofMinutes(30);

    /** A query is then killed, and its result is unknown. */
    private static final Duration QUERY_MAX = Duration.ofSeconds(30);

    private HostProgram() {}

    /** The installation directory of heartbeat4j. */
    static Path home() {
        return Path.of(System.getProperty("heartbeat.home", "/usr/lib/heartbeat4j"))
                .toAbsolutePath();
    }

    /** False if one of them is missing. */
    static boolean isSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException _) {
            return false;
        }
    }

    static boolean succeeds(String... command) {
        return failureOf(command).isEmpty();
    }

    static void run(String... command) {
        Optional<String> failure = failureOf(command);
        if (failure.isPresent()) {
            throw new NodeException(String.join(" ", command) + " failed: " + failure.get());
        }
    }

    private static Optional<String> failureOf(String... command) {
        ScriptResult result =
                execute(new ProcessBuilder(command).redirectErrorStream(true), RUN_MAX);
        return result.succeeded() ? Optional.empty() : Optional.of(result.output().strip());
    }

    /** Runs a program that only reports a state, with these additional variables. */
    static ScriptResult query(Map<String, String> environment, List<String> command) {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().putAll(environment);
        return execute(builder, QUERY_MAX);
    }

    private static ScriptResult execute(ProcessBuilder builder, Duration timeMax) {
        try {
            // A file, because a started daemon could keep a pipe open.
            Path output = Files.createTempFile("ha", ".out");
            try {
                Process process =
                        builder.redirectInput(new File("/dev/null"))
                                .redirectOutput(output.toFile())
                                .start();
                if (!process.waitFor(timeMax)) {
                    process.destroy();
                    return new ScriptResult(1, true, "timed out", "");
                }
                return new ScriptResult(
                        process.exitValue(),
                        false,
                        new String(Files.readAllBytes(output), UTF_8),
                        "");
            } finally {
                Files.delete(output);
            }
        } catch (IOException e) {
            return new ScriptResult(
                    ScriptResult.NOT_EXECUTED, false, String.valueOf(e.getMessage()), "");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new ScriptResult(ScriptResult.NOT_EXECUTED, false, "interrupted", "");
        }
    }
}
