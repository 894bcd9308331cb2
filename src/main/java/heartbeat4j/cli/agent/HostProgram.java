package heartbeat4j.cli.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.cli.remote.NodeException;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Runs the programs of this host that a cluster-wide command needs. */
final class HostProgram {
    /** As long as the systemd unit may take to stop; then the program is killed. */
    private static final Duration RUN_MAX = Duration.ofMinutes(30);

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
        try {
            // A file, because a started daemon could keep a pipe open.
            Path output = Files.createTempFile("ha", ".out");
            try {
                Process process =
                        new ProcessBuilder(command)
                                .redirectInput(new File("/dev/null"))
                                .redirectErrorStream(true)
                                .redirectOutput(output.toFile())
                                .start();
                if (!process.waitFor(RUN_MAX)) {
                    process.destroy();
                    return Optional.of("timed out");
                }
                return process.exitValue() == 0
                        ? Optional.empty()
                        : Optional.of(new String(Files.readAllBytes(output), UTF_8).strip());
            } finally {
                Files.delete(output);
            }
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.of("interrupted");
        }
    }
}
