package heartbeat4j.cli.status;

import heartbeat4j.cli.common.DaemonSocket;
import heartbeat4j.cli.common.ExitCode;
import heartbeat4j.cli.common.Terminal;
import heartbeat4j.control.ControlClient;
import heartbeat4j.control.DaemonEndpoint;
import heartbeat4j.control.RuntimePaths;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;

/** {@code ha status}: shows the nodes, where each group runs, and why. */
@Command(
        name = "status",
        description = "Show the status of nodes, links and resource groups, and recent decisions.",
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            " 0:the cluster is healthy",
            " 1:heartbeat is not running",
            " 2:invalid arguments",
            " 6:running, but a node, link or group needs attention",
            "12:the daemon did not respond within 5 s"
        })
public final class StatusCommand implements Callable<Integer> {
    private static final Duration WATCH_STEP = Duration.ofSeconds(1);
    private static final String HOME_AND_CLEAR = "\033[H\033[2J";

    @Spec private CommandSpec spec;

    @Option(names = "--json", description = "Print the full status as one line of JSON.")
    private boolean json;

    @Option(names = "--watch", description = "Refresh every second until interrupted.")
    private boolean watch;

    @Option(names = "--observe", description = "Query the observer even if a daemon is running.")
    private boolean observe;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        DaemonEndpoint daemon =
                ControlClient.at(DaemonSocket.of(RuntimePaths.of(System.getenv()), observe));
        ExitCode code = StatusQuery.show(daemon, out, err, json, Terminal.coloured());
        while (watch && !out.checkError()) {
            Thread.sleep(WATCH_STEP);
            out.print(Terminal.present() && !json ? HOME_AND_CLEAR : "");
            code = StatusQuery.show(daemon, out, err, json, Terminal.coloured());
        }
        return code.number();
    }
}
