package heartbeat4j.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The numeric user and group IDs of a user, which the JDK exposes only as names. */
public record UnixUser(int userId, Set<Integer> groupIds) {
    /** An unresponsive directory server must not block the start of a node. */
    private static final int SECONDS_MAX = 5;

    private static final String ID_COMMAND = "id -u -- \"$1\" && id -G -- \"$1\"";

    public UnixUser {
        groupIds = Set.copyOf(groupIds);
    }

    /** Resolves a user through id(1), and so through NSS; empty if the lookup fails. */
    public static Optional<UnixUser> lookUp(String name) {
        if (name.equals("root")) {
            return Optional.of(new UnixUser(0, Set.of(0)));
        }
        try {
            Process process =
                    new ProcessBuilder("/bin/sh", "-c", ID_COMMAND, "sh", name)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return Optional.empty();
            }
            byte[] output = process.getInputStream().readAllBytes();
            return process.exitValue() == 0
                    ? Optional.of(parse(new String(output, StandardCharsets.US_ASCII)))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static UnixUser parse(String numbers) {
        int[] all =
                Arrays.stream(numbers.strip().split("\\s+")).mapToInt(Integer::parseInt).toArray();
        return new UnixUser(all[0], Arrays.stream(all).skip(1).boxed().collect(Collectors.toSet()));
    }
}
