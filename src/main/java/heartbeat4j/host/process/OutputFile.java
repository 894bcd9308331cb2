package heartbeat4j.host.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;

/**
 * Captures one output stream of a script in a file. A pipe would not work, because a service
 * launched by a start script often keeps its output open: the runner would either wait forever or
 * close the pipe and kill the service with SIGPIPE.
 */
final class OutputFile {
    /** The amount kept for the result; older output is only in the debug log. */
    static final int TAIL_BYTES_MAX = 4096;

    /** At this size the file is truncated after copying; writers continue at its start. */
    static final long FILE_BYTES_MAX = 1 << 20;

    private static final int COPY_BYTES = 64 * 1024;

    private final Path file;
    private final Optional<Path> debugLog;
    private long copied;
    private byte[] tail = new byte[0];

    OutputFile(Path file, Optional<Path> debugLog) {
        this.file = file;
        this.debugLog = debugLog;
    }

    Path file() {
        return file;
    }

    void create() throws IOException {
        Files.deleteIfExists(file);
        Files.createFile(file);
    }

    /** Copies the output written since the last call, and keeps the file small. */
    void copyNewOutput() {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            // Copy only the newest FILE_BYTES_MAX: a script may write faster than this copies.
            copied = Math.max(copied, channel.size() - FILE_BYTES_MAX);
            // Avoid the allocation: hundreds of scripts are polled, and most have no new output.
            int room = (int) Math.min(COPY_BYTES, channel.size() - copied);
            if (room <= 0) {
                return;
            }
            ByteBuffer buffer = ByteBuffer.allocate(room);
            for (long taken = 0; taken < FILE_BYTES_MAX; ) {
                int count = channel.read(buffer.clear(), copied);
                if (count <= 0) {
                    break;
                }
                take(Arrays.copyOf(buffer.array(), count));
                copied += count;
                taken += count;
            }
            // Output written since the read is lost; this affects only megabytes of output.
            if (channel.size() >= FILE_BYTES_MAX) {
                channel.truncate(0);
                copied = 0;
            }
        } catch (IOException e) {
            // The output is only informative; the exit code is still reported.
            tail = ("(output lost: " + e + ")").getBytes(StandardCharsets.UTF_8);
        }
    }

    private void take(byte[] news) {
        debugLog.ifPresent(log -> append(log, news));
        byte[] both = Arrays.copyOf(tail, tail.length + news.length);
        System.arraycopy(news, 0, both, tail.length, news.length);
        tail = Arrays.copyOfRange(both, Math.max(0, both.length - TAIL_BYTES_MAX), both.length);
    }

    private static void append(Path log, byte[] news) {
        try (FileChannel channel =
                FileChannel.open(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            ByteBuffer bytes = ByteBuffer.wrap(news);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (IOException e) {
            // A full disk or a wrong path in ha.cf must not prevent a failover.
            return;
        }
    }

    String tail() {
        return new String(tail, StandardCharsets.UTF_8);
    }

    /** Copies and then truncates the file, for a service that still writes to it. */
    void empty() {
        copyNewOutput();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(0);
            copied = 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void delete() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
