package heartbeat4j.tools;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.ResourceScope;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.admin.ProgressReporter;
import heartbeat4j.tools.admin.WaitGoals;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.Getopt;
import heartbeat4j.tools.common.RequestSender;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The implementation that {@code hb_standby} and {@code hb_takeover} share. The output is
 * Heartbeat's, but unlike its scripts these commands wait for the daemon to accept the request and
 * report the reason for a refusal.
 *
 * @param program the name under which the command was invoked, for messages
 */
record HandOverCommand(String program, DaemonEndpoint daemon, PrintStream out, PrintStream err) {
  static final String SCOPES = "[all|foreign|local|failback]";
  static final String WAIT = "--wait";

  /** Creates the command for this process's invocation and the local daemon. */
  static HandOverCommand forThisProcess(String defaultName) {
    return new HandOverCommand(
        System.getProperty("heartbeat.command", defaultName),
        ControlClient.endpointAt(RuntimePaths.of(System.getenv()).controlSocket()),
        System.out,
        System.err);
  }

  /** Prints the help and returns true if the arguments request it. */
  boolean printHelpIfRequested(List<String> arguments) {
    boolean requested = Getopt.isHelpRequested(arguments);
    if (requested) {
      out.print(CommandSpecs.helpText(CommandSpecs.handOverCommand(program.replaceAll(".*/", ""))));
    }
    return requested;
  }

  /** Parses the scope. Prints the usage and returns empty if the arguments are invalid. */
  Optional<ResourceScope> parseScope(List<String> allArguments) {
    List<String> arguments = allArguments.stream().filter(it -> !it.equals(WAIT)).toList();
    if (arguments.size() > 1) {
      out.println(program + ": too many arguments");
      printUsage();
      return Optional.empty();
    }
    String scopeName = arguments.isEmpty() ? "all" : arguments.getFirst();
    Optional<ResourceScope> scope = ResourceScope.parse(scopeName);
    if (scope.isEmpty()) {
      out.println(program + ": wrong resources(" + scopeName + ").");
      printUsage();
    }
    return scope;
  }

  private void printUsage() {
    out.println("usage:");
    err.println(program + " " + SCOPES);
  }

  ExitCode send(ControlRequest request) {
    return RequestSender.send(daemon, request, this::printError);
  }

  private void printError(String reason) {
    err.println(program + ": " + reason);
  }

  /** Runs the command and, with {@code --wait}, waits until the groups have moved. */
  ExitCode runAndWaitIfRequested(
      List<String> arguments, ResourceScope scope, boolean isTakeover, Supplier<ExitCode> command) {
    return arguments.contains(WAIT)
        ? new ProgressReporter(daemon, out::println, this::printError)
            .runAndAwaitGoal(
                command, it -> waitGoal(it, scope, isTakeover), ProgressReporter.TIMEOUT)
        : command.get();
  }

  private static WaitGoals.Goal waitGoal(
      StatusDocument before, ResourceScope scope, boolean isTakeover) {
    String self = before.self();
    Predicate<StatusDocument.GroupView> inScope =
        group ->
            switch (scope) {
              case ALL -> true;
              case LOCAL -> group.preferred().equals(self);
              case FOREIGN -> !group.preferred().equals(self);
              case FAILBACK -> group.preferred().equals(self) == isTakeover;
            };
    return WaitGoals.allRunningOn(
        WaitGoals.groupsMatching(
            before, inScope.and(it -> isTakeover || it.cluster().owners().contains(self))),
        owner -> owner.equals(self) == isTakeover);
  }
}
