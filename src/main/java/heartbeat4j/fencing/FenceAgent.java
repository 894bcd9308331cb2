package heartbeat4j.fencing;

import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.step.FenceId;
import heartbeat4j.core.step.FenceResult;
import heartbeat4j.core.step.FenceResult.Verdict;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs a standard fence agent, such as fence_ipmilan, with its options on standard input. */
public final class FenceAgent {
    private static final Path SHELL = Path.of("/bin/sh");

    /** The file is removed first, so it does not outlive a daemon that is killed. */
    private static final String WITH_INPUT = "exec <\"$1\" && rm -f \"$1\" && exec \"$0\"";

    private final FenceRunner runner;

    /**
     * One agent with the options for one node.
     *
     * @param secrets values that are removed from what the agent prints
     */
    public record Device(Path agent, Map<String, String> options, List<String> secrets) {
        @Override
        public String toString() {
            return "Device[" + agent + "]";
        }
    }

    /**
     * First kills any agents that a killed daemon left running in this directory.
     *
     * @param folder a private directory for options and output
     */
    public FenceAgent(Path workingDirectory, Path folder) {
        this.runner = new FenceRunner(workingDirectory, folder);
    }

    /** Returns at once; the result comes exactly once, on another thread. */
    public void fence(
            FenceId attempt,
            Device device,
            Map<String, String> environment,
            Duration limit,
            Consumer<FenceResult> whenDone) {
        String action = device.options().getOrDefault("action", "reboot");
        JobId job = runner.begin(attempt);
        run(job, device, action, environment, limit, runner.ended(attempt, whenDone));
    }

    /** Checks that the device answers, without fencing. */
    public void monitor(
            Device device,
            Map<String, String> environment,
            Duration limit,
            Consumer<FenceResult> whenDone) {
        run(runner.next(), device, "monitor", environment, limit, whenDone);
    }

    /** Cancels a running attempt; its result is still delivered. */
    public void end(FenceId attempt) {
        runner.end(attempt);
    }

    public void endAll() {
        runner.endAll();
    }

    private void run(
            JobId job,
            Device device,
            String action,
            Map<String, String> environment,
            Duration limit,
            Consumer<FenceResult> whenDone) {
        Map<String, String> unlogged = new LinkedHashMap<>(environment);
        // The runner copies all output there, and an agent may print its options.
        unlogged.remove("HA_DEBUGLOG");
        Consumer<ScriptResult> done =
                result ->
                        whenDone.accept(
                                masked(device, FenceScript.toResult(device.agent(), result)));
        runner.runWithSecret(
                new FenceRunner.Call(job, unlogged, limit, done),
                input(device, action),
                SHELL,
                file -> List.of("-c", WITH_INPUT, device.agent().toString(), file.toString()),
                reason -> whenDone.accept(new FenceResult(Verdict.BAD, reason)));
    }

    private static String input(Device device, String action) {
        Map<String, String> options = new LinkedHashMap<>(device.options());
        options.put("action", action);
        StringBuilder input = new StringBuilder();
        options.forEach((name, value) -> input.append(name).append('=').append(value).append('\n'));
        return input.toString();
    }

    private static FenceResult masked(Device device, FenceResult result) {
        String reason = result.reason();
        for (String secret : device.secrets()) {
            reason = reason.replace(secret, "***");
        }
        return new FenceResult(result.verdict(), reason);
    }
}
