package heartbeat4j.host.process;

import org.apache.commons.exec.CommandLine;
import org.apache.commons.exec.DefaultExecutor;
import org.apache.commons.exec.ExecuteStreamHandler;
import org.apache.commons.exec.ProcessDestroyer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Launches a program that redirects its own streams, and exposes its process as soon as it starts.
 */
public final class ProcessLauncher {
    /** Drops the daemon's protection from the OOM killer, which a service would inherit. */
    private static final String RESET_OOM_SCORE =
            "{ echo "
                    + Integer.getInteger("heartbeat.child.oom", 0)
                    + " >/proc/self/oom_score_adj; } 2>/dev/null; ";

    private ProcessLauncher() {}

    /**
     * Runs a shell command as the leader of a new session and waits for it to exit.
     *
     * @param arguments {@code $1} and so on
     * @param workingDirectory replaced by "/" if it does not exist, like Heartbeat's cores/root on
     *     a new host
     * @return as {@link #run}
     */
    static int runShell(
            Path setsid,
            String line,
            List<String> arguments,
            Path workingDirectory,
            Map<String, String> environment,
            CompletableFuture<Process> process)
            throws IOException {
        CommandLine command = new CommandLine(setsid.toString());
        command.addArguments(new String[] {"/bin/sh", "-c", RESET_OOM_SCORE + line, "sh"}, false);
        command.addArguments(arguments.toArray(String[]::new), false);
        boolean directoryExists = Files.isDirectory(workingDirectory);
        return run(
                command, directoryExists ? workingDirectory : Path.of("/"), environment, process);
    }

    /**
     * Blocks until the program exits, and returns its exit code, or 128 plus the number of the
     * signal that killed it.
     */
    public static int run(
            CommandLine command,
            Path workingDirectory,
            Map<String, String> environment,
            CompletableFuture<Process> process)
            throws IOException {
        DefaultExecutor executor =
                DefaultExecutor.builder()
                        .setWorkingDirectory(workingDirectory)
                        .setExecuteStreamHandler(new NoStreams())
                        .get();
        // Every exit code is a result here, not an exception.
        executor.setExitValues(null);
        executor.setProcessDestroyer(new ProcessPublisher(process));
        return executor.execute(command, environment) & 0xff;
    }

    /** The program redirects its streams to files, so the JVM's pipes are unused. */
    private static final class NoStreams implements ExecuteStreamHandler {
        @Override
        public void setProcessErrorStream(InputStream stream) {}

        @Override
        public void setProcessInputStream(OutputStream stream) {}

        @Override
        public void setProcessOutputStream(InputStream stream) {}

        @Override
        public void start() {}

        @Override
        public void stop() {}
    }

    /** Publishes the process as soon as it exists. */
    private record ProcessPublisher(CompletableFuture<Process> process)
            implements ProcessDestroyer {
        @Override
        public boolean add(Process started) {
            return process.complete(started);
        }

        @Override
        public boolean remove(Process ended) {
            return true;
        }

        @Override
        public int size() {
            return 1;
        }
    }
}
