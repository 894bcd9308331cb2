package heartbeat4j.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Queries systemd about a unit. ExecStop cannot distinguish a restart from a stop by itself, but
 * the unit's job has the type restart until the unit has stopped.
 */
final class SystemdUnit {
    static final String NAME = "heartbeat.service";

    /** After this timeout, systemd is assumed not to manage this host. */
    private static final int TIMEOUT_SECONDS = 5;

    private static final int OUTPUT_BYTES_MAX = 1 << 16;

    private SystemdUnit() {}

    /** Whether systemd is stopping the unit as part of a restart. */
    static boolean isRestarting(String unit) {
        return runSystemctl("list-jobs", "--no-legend", "--plain", "--full").stream()
                .flatMap(String::lines)
                .anyMatch(line -> isRestartJob(line, unit));
    }

    /**
     * Whether a line of {@code systemctl list-jobs} is a restart job of the unit. Its columns are
     * job number, unit, type and state.
     */
    static boolean isRestartJob(String line, String unit) {
        List<String> columns = List.of(line.strip().split("\\s+"));
        return columns.size() >= 3
                && columns.get(1).equals(unit)
                && columns.get(2).equals("restart");
    }

    /** Whether that process is the unit's main process. */
    static boolean isMainProcess(long pid) {
        return runSystemctl("show", "--property=MainPID", NAME)
                .filter(output -> output.strip().equals("MainPID=" + pid))
                .isPresent();
    }

    /** Whether systemd started this process and waits for its readiness notification. */
    static boolean hasStartedThisProcess() {
        return !System.getenv().getOrDefault("NOTIFY_SOCKET", "").isEmpty();
    }

    /** Returns the output of systemctl; empty if it fails or times out. */
    private static Optional<String> runSystemctl(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder("systemctl");
        builder.command().addAll(List.of(arguments));
        builder.environment().put("LC_ALL", "C");
        builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            Process process = builder.start();
            Thread.ofPlatform().daemon().start(() -> killOnTimeout(process));
            try (InputStream output = process.getInputStream()) {
                byte[] text = output.readNBytes(OUTPUT_BYTES_MAX);
                return process.waitFor() == 0
                        ? Optional.of(new String(text, StandardCharsets.UTF_8))
                        : Optional.empty();
            }
        } catch (IOException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Kills the process after the timeout, which also unblocks the reader of its output. */
    private static void killOnTimeout(Process process) {
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
