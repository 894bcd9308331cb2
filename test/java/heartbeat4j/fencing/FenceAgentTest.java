package heartbeat4j.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.core.Generation;
import heartbeat4j.core.step.FenceId;
import heartbeat4j.core.step.FenceResult;
import heartbeat4j.core.step.FenceResult.Verdict;
import heartbeat4j.host.address.ScriptCall;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class FenceAgentTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir private Path folder;

    private FenceResult run(String script, Map<String, String> options, boolean fence)
            throws Exception {
        Path path = folder.resolve("agent");
        ScriptCall.executable(path, script);
        FenceAgent agent = new FenceAgent(folder, folder.resolve("run"));
        var device = new FenceAgent.Device(path, new TreeMap<>(options), List.of("s3cret"));
        Map<String, String> environment =
                Map.of("PATH", "/usr/bin:/bin", "HA_DEBUGLOG", folder + "/debug");
        CompletableFuture<FenceResult> result = new CompletableFuture<>();
        if (fence) {
            FenceId attempt = new FenceId(Generation.UNKNOWN, 1);
            agent.fence(attempt, device, environment, LIMIT, result::complete);
        } else {
            agent.monitor(device, environment, LIMIT, result::complete);
        }
        return result.get(1, TimeUnit.MINUTES);
    }

    private List<String> input() throws Exception {
        return Files.readAllLines(folder.resolve("input"));
    }

    @Test
    void optionsArriveOnStandardInputAndNowhereElse() throws Exception {
        String script = "cat >input; [ $# = 0 ] && ! env | grep s3cret && ! grep -r s3cret run";

        FenceResult result = run(script, Map.of("ip", "192.0.2.60", "password", "s3cret"), true);

        assertEquals(new FenceResult(Verdict.OK, ""), result);
        assertEquals(List.of("ip=192.0.2.60", "password=s3cret", "action=reboot"), input());
    }

    @Test
    void theConfiguredActionAppliesToFencingAndNeverToMonitoring() throws Exception {
        run("cat >input", Map.of("action", "off"), true);
        assertEquals(List.of("action=off"), input());

        run("cat >input", Map.of("action", "off"), false);
        assertEquals(List.of("action=monitor"), input());
    }

    @Test
    void aPasswordThatTheAgentPrintsIsNotLogged() throws Exception {
        FenceResult result = run("grep pass >&2; exit 1", Map.of("password", "s3cret"), true);

        assertEquals(
                new FenceResult(Verdict.BAD, folder + "/agent exited with code 1: password=***"),
                result);
        assertFalse(Files.exists(folder.resolve("debug")));
    }
}
