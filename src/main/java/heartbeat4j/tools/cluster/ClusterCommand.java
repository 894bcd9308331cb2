package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.tools.common.Confirmation;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.SshConnector;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options, the confirmation and the exit codes that the cluster-wide commands share. */
@Command(
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:failed or declined; the message names the node and the cause",
      "2:invalid arguments"
    })
public abstract class ClusterCommand implements Callable<Integer> {
  /** See {@link CommandProgress#CommandProgress}. */
  private static final Duration SIGNAL_WAIT_MAX = Duration.ofSeconds(1);

  @Spec CommandSpec spec;
  @Mixin private SshConnector connector;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask first; required without a terminal.")
  boolean yes;

  protected abstract void run(Coordinator coordinator);

  @Override
  public Integer call() {
    CommandProgress progress = new CommandProgress(connector, SIGNAL_WAIT_MAX);
    // The JVM runs this hook on INT, TERM and HUP, and then exits with 128 plus the signal.
    Thread hook = Threads.unstarted("interruption", () -> reportInterruption(progress));
    Runtime.getRuntime().addShutdownHook(hook);
    Coordinator coordinator =
        new Coordinator(progress, textOutput(), this::confirm, ClusterCommand::pause);
    try (coordinator) {
      run(coordinator);
      printReport(coordinator.report, Optional.empty());
      return ExitCode.OK.number();
    } catch (NodeException e) {
      printError(e.getMessage());
      printReport(coordinator.report, Optional.of(e));
      return ExitCode.FAILURE.number();
    } catch (CancellationException _) {
      return ExitCode.FAILURE.number();
    } finally {
      removeUnlessRunning(hook);
    }
  }

  PrintWriter textOutput() {
    return spec.commandLine().getOut();
  }

  /** Called last, unless the arguments are invalid or a signal ends the command. */
  void printReport(CommandReport report, Optional<NodeException> failure) {}

  private static void removeUnlessRunning(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // A signal has arrived, and the exit waits for the hook.
    }
  }

  private void reportInterruption(CommandProgress progress) {
    String report = progress.interrupt(typedCommand());
    // The terminal has echoed ^C, or shows the question.
    spec.commandLine().getErr().println();
    printError(report);
  }

  protected String typedCommand() {
    return formatCommandLine(
        spec.root().commandLine().getParseResult().originalArgs(),
        System.getenv().containsKey("SUDO_USER"));
  }

  /** The command as it can be typed into a shell. */
  static String formatCommandLine(List<String> arguments, boolean underSudo) {
    return (underSudo ? "sudo ha " : "ha ") + ShellWords.join(arguments);
  }

  private void printError(String text) {
    PrintWriter err = spec.commandLine().getErr();
    text.lines().forEach(it -> err.println("ha: " + it));
    err.flush();
  }

  private void confirm() {
    Optional<String> refusal =
        yes ? Optional.empty() : Confirmation.ask(spec.commandLine().getErr());
    if (refusal.isPresent()) {
      throw new NodeException(refusal.get());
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

  public ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
