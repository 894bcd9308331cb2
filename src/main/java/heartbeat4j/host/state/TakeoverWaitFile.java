package heartbeat4j.host.state;

import heartbeat4j.host.DurableFile;
import heartbeat4j.host.Outcome;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Keeps the longest wait for a self-fencing node, in milliseconds, across restarts and reboots. */
public final class TakeoverWaitFile {
    private final Path file;

    public TakeoverWaitFile(Path stateDirectory) {
        this.file = stateDirectory.resolve("takeover_wait");
    }

    /** Returns zero if the file is missing or damaged; the wait derived from ha.cf then applies. */
    public Duration read() {
        try {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
            return Duration.ofMillis(text.matches("\\d{1,10}") ? Long.parseLong(text) : 0);
        } catch (IOException _) {
            return Duration.ZERO;
        }
    }

    /** The value is on the disk when this returns. */
    public Outcome write(Duration wait) {
        try {
            DurableFile.replace(file, (wait.toMillis() + "\n").getBytes(StandardCharsets.US_ASCII));
            return new Outcome.Done();
        } catch (IOException e) {
            return new Outcome.Failed(DurableFile.describeFailure(file, e));
        }
    }
}
