package heartbeat4j.fencing;

import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.step.FenceId;
import heartbeat4j.host.DurableFile;
import heartbeat4j.host.process.ScriptRunner;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs the programs of one kind of fence device, and maps their jobs to fencing attempts. */
final class FenceRunner {
    /** One run of a program; its result comes exactly once, on another thread. */
    record Call(
            JobId job,
            Map<String, String> environment,
            Duration limit,
            Consumer<ScriptResult> whenDone) {}

    private final ScriptRunner runner;
    private final Path folder;
    private final Map<FenceId, JobId> underWay = new ConcurrentHashMap<>();
    private final AtomicLong lastJob = new AtomicLong();

    FenceRunner(Path workingDirectory, Path folder) {
        this.runner = new ScriptRunner(workingDirectory, folder);
        this.folder = folder;
    }

    /** Allocates a job that cannot be cancelled individually. */
    JobId next() {
        return new JobId(lastJob.incrementAndGet());
    }

    /** Allocates a job that represents the attempt until it has {@link #ended}. */
    JobId begin(FenceId attempt) {
        JobId job = next();
        underWay.put(attempt, job);
        return job;
    }

    /** Wraps the callback so that the attempt is forgotten before its result is delivered. */
    <R> Consumer<R> ended(FenceId attempt, Consumer<R> whenDone) {
        return result -> {
            underWay.remove(attempt);
            whenDone.accept(result);
        };
    }

    /** Cancels a running attempt; its result is still delivered. */
    void end(FenceId attempt) {
        JobId job = underWay.get(attempt);
        if (job != null) {
            runner.kill(job);
        }
    }

    void endAll() {
        runner.killAll();
    }

    void run(Call call, Path program, List<String> arguments) {
        runner.run(call.job, program, arguments, call.environment, call.limit, call.whenDone);
    }

    /**
     * Passes a secret in a file that exists only during the run, since command lines are public.
     *
     * @param arguments from the path of that file
     * @param notRun gets the reason in place of a result if the file cannot be written
     */
    void runWithSecret(
            Call call,
            String secret,
            Path program,
            Function<Path, List<String>> arguments,
            Consumer<String> notRun) {
        Path file = folder.resolve("parameters." + call.job.number());
        try {
            write(file, secret);
        } catch (IOException e) {
            Thread.ofPlatform().daemon().start(() -> notRun.accept(DurableFile.explain(folder, e)));
            return;
        }
        Consumer<ScriptResult> cleanUp = _ -> delete(file);
        run(
                new Call(call.job, call.environment, call.limit, cleanUp.andThen(call.whenDone)),
                program,
                arguments.apply(file));
    }

    /** The file is readable by its owner alone from its first byte. */
    private static void write(Path file, String text) throws IOException {
        Files.deleteIfExists(file);
        Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, text, StandardCharsets.ISO_8859_1, StandardOpenOption.WRITE);
    }

    static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException _) {
            // It stays readable by its owner alone, and a later job replaces it.
        }
    }
}
