package heartbeat4j.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.cli.common.ExitCode;
import heartbeat4j.cli.remote.NodeException;
import heartbeat4j.cli.remote.SshConnector;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.core.NodeName;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** The options, the confirmation and the exit codes that the cluster-wide commands share. */
@Command(
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:failed or declined; the message names the node and the cause",
            "2:invalid arguments"
        })
abstract class ClusterCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private SshConnector connector;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask first; required without a terminal.")
    boolean yes;

    abstract void run(Coordinator coordinator);

    @Override
    public Integer call() {
        try (Coordinator coordinator =
                new Coordinator(
                        connector,
                        spec.commandLine().getOut(),
                        this::confirm,
                        ClusterCommand::pause)) {
            run(coordinator);
            return ExitCode.OK.number();
        } catch (NodeException e) {
            PrintWriter err = spec.commandLine().getErr();
            e.getMessage().lines().forEach(it -> err.println("ha: " + it));
            err.flush();
            return ExitCode.FAILURE.number();
        }
    }

    private void confirm() {
        if (yes) {
            return;
        }
        try {
            // Java has no console if the output is piped, as into tee.
            if (!Files.readSymbolicLink(Path.of("/proc/self/fd/0"))
                    .toString()
                    .matches("/dev/(pts/|tty|console|hvc).*")) {
                throw new NodeException(
                        "nothing was changed: there is no terminal to ask on; add --yes");
            }
            spec.commandLine().getErr().append("Continue? [y/N] ").flush();
            String answer = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
            if (answer == null || !answer.strip().matches("(?i)y|yes")) {
                throw new NodeException("nothing was changed");
            }
        } catch (IOException _) {
            throw new NodeException("nothing was changed: cannot read the answer; add --yes");
        }
    }

    private static void pause() {
        try {
            Thread.sleep(Coordinator.POLL_INTERVAL);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new NodeException("interrupted");
        }
    }

    String nodeName(String text) {
        if (!NodeName.isValid(text) || !SshConnector.isHostName(text)) {
            throw usageError(
                    ConfigText.quoted(text)
                            + " is not a node name; give the name that uname -n prints there");
        }
        return ConfigText.lowerCase(text);
    }

    ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
