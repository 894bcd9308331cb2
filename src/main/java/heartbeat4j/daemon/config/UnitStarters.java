package heartbeat4j.daemon.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Queries systemd for the units that pull in or trigger a unit. */
final class UnitStarters {
    private static final String PROPERTIES = "WantedBy,RequiredBy,BoundBy,UpheldBy,TriggeredBy";

    /** A query that takes longer is killed and has no result. */
    private static final String TIMEOUT = "10s";

    private UnitStarters() {}

    /** Empty if systemd does not answer. */
    static Optional<List<String>> query(String unit) {
        ProcessBuilder builder =
                new ProcessBuilder(
                                "timeout",
                                TIMEOUT,
                                "systemctl",
                                "show",
                                "--value",
                                "-p",
                                PROPERTIES,
                                "--",
                                unit)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            Process process = builder.start();
            try (InputStream output = process.getInputStream()) {
                String text = new String(output.readAllBytes(), StandardCharsets.UTF_8);
                // In a chroot, systemctl succeeds without printing even an empty line.
                return process.waitFor() == 0 && !text.isEmpty()
                        ? Optional.of(parseUnitNames(text))
                        : Optional.empty();
            }
        } catch (IOException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** systemctl quotes a name that contains a backslash. */
    private static List<String> parseUnitNames(String text) {
        return text.replace("\"", "")
                .replace("\\\\", "\\")
                .replace(' ', '\n')
                .lines()
                .filter(name -> !name.isEmpty())
                .sorted()
                .toList();
    }
}
