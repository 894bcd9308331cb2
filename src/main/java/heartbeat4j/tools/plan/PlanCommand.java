package heartbeat4j.tools.plan;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.ProblemDigest;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.config.DirectorFiles;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.plan.PlanInput;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.plan.Change;
import heartbeat4j.protocol.plan.NoPlanException;
import heartbeat4j.protocol.plan.Plan;
import heartbeat4j.protocol.plan.Planner;
import heartbeat4j.tools.admin.WaitReasons;
import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.RequestFailure;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ha plan}: shows what the cluster would do after a change, and changes nothing. */
@Command(
    name = "plan",
    mixinStandardHelpOptions = true,
    description = {
      "Show what would be fenced, stopped and started after a change, without making it.",
      "The plan starts from the configuration and state of the running daemon."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:every group would have a node",
      " 1:heartbeat is not running, or there is no reliable plan",
      " 2:invalid arguments",
      " 5:DIR is invalid, or a reload would refuse it",
      " 6:a group would have nowhere to run",
      "12:the daemon did not respond within 5 s"
    })
public final class PlanCommand implements Callable<Integer> {
  private static final int INVALID = 5;

  /** The simulation is abandoned after this time, and the command reports that there is no plan. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The change to simulate; exactly one of the options is set. */
  private static final class Subject {
    @Option(
        names = "--kill",
        paramLabel = "NODE",
        completionCandidates = CompletionPlaceholders.Nodes.class,
        description = "The node loses power.")
    String kill;

    @Option(
        names = "--standby",
        paramLabel = "NODE",
        completionCandidates = CompletionPlaceholders.Nodes.class,
        description = "The node is put into standby, as with ha standby.")
    String standby;

    @Option(
        names = "--config",
        paramLabel = "DIR",
        description = "All nodes reload the configuration in this directory.")
    Path config;
  }

  @ArgGroup(multiplicity = "1")
  private Subject subject;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  private final List<Problem> problems = new ArrayList<>();
  private final List<String> needsRestart = new ArrayList<>();
  private final List<DatabaseStatus> databases = new ArrayList<>();

  /** The daemon's labels by group; proposed files override them for the groups that they have. */
  private final SortedMap<String, String> labels = new TreeMap<>();

  @Override
  public Integer call() {
    DaemonEndpoint daemon =
        ControlClient.endpointAt(RuntimePaths.of(System.getenv()).controlSocket());
    ControlResult version = daemon.send(new ControlRequest.Version());
    if (version instanceof ControlResult.Unanswered unanswered) {
      return reportRequestFailure(unanswered);
    }
    if (!version.equals(new ControlResult.Answered(List.of(Version.text())))) {
      return reportVersionMismatch();
    }
    Optional<StatusDocument> status = WaitReasons.queryStatus(daemon);
    status.ifPresent(it -> labels.putAll(it.labels().byGroup()));
    status.ifPresent(it -> databases.addAll(it.databases()));
    return switch (daemon.send(new ControlRequest.Snapshot())) {
      case ControlResult.Answered(List<String> lines) ->
          PlanInput.fromJson(String.join("", lines))
              .map(this::planRequestedChange)
              .orElseGet(this::reportVersionMismatch);
      case ControlResult.Unanswered unanswered -> reportRequestFailure(unanswered);
    };
  }

  private int reportRequestFailure(ControlResult.Unanswered result) {
    RequestFailure failure = RequestFailure.of(result);
    return reportNoPlan(failure.reason(), failure.code().number());
  }

  /** Refuses to plan, because this command's placement code may differ from the daemon's. */
  private int reportVersionMismatch() {
    return reportNoPlan(
        "the daemon runs another version than this command; run ha restart",
        ExitCode.FAILURE.number());
  }

  private int planRequestedChange(PlanInput input) {
    ClusterSnapshot snapshot = input.snapshot();
    if (subject.kill != null) {
      return simulateAndPrint(snapshot, new Change.Kill(parseNode(snapshot, subject.kill)));
    }
    if (subject.standby != null) {
      return simulateAndPrint(snapshot, new Change.Standby(parseNode(snapshot, subject.standby)));
    }
    return planReload(input, subject.config);
  }

  private NodeName parseNode(ClusterSnapshot snapshot, String name) {
    List<NodeName> nodes = snapshot.policy().nodes();
    if (!NodeName.isValid(name) || !nodes.contains(NodeName.of(name))) {
      throw new ParameterException(
          spec.commandLine(), "unknown node %s; ha.cf lists %s".formatted(name, nodes));
    }
    return NodeName.of(name);
  }

  private int planReload(PlanInput input, Path directory) {
    ConfigResult checked = ConfigReader.readWithAgentMetadata(directory, Optional.empty());
    problems.addAll(checked.problems());
    DirectorFiles.validateAll(directory, checked, false).stream()
        .filter(DirectorFiles.Verdict::used)
        .forEach(it -> problems.addAll(it.problems()));
    problems.removeIf(it -> it.severity() == Severity.NOTE);
    if (!(checked instanceof ConfigResult.Accepted(Configuration changed, _, _, _))
        || problems.stream().anyMatch(it -> it.severity() == Severity.ERROR)) {
      return reportNoPlan("the configuration in " + directory + " is invalid", INVALID);
    }
    Optional<String> refusal =
        ConfigReader.findReloadError(directory, checked, input.snapshot().policy())
            .map(Problem::toString)
            .or(() -> input.startup().reloadRefusal(changed, input.watchdogOpen()));
    if (refusal.isPresent()) {
      return reportNoPlan("a reload would be refused: " + refusal.get(), INVALID);
    }
    if (!changed.nodes().equals(input.startup().nodes())) {
      return reportNoPlan("the node list changed, which is not simulated", INVALID);
    }
    needsRestart.addAll(input.startup().restartRequiredWarnings(changed));
    changed.groups().forEach(it -> labels.remove(it.name().text()));
    labels.values().removeAll(changed.labels().byGroup().values());
    labels.putAll(changed.labels().byGroup());
    Policy policy = changed.policy();
    return simulateAndPrint(
        input.snapshot(),
        new Change.Reload(input.managesResources() ? policy : policy.withoutGroups()));
  }

  private int simulateAndPrint(ClusterSnapshot snapshot, Change change) {
    long startNanos = System.nanoTime();
    Plan plan;
    try {
      plan =
          Planner.plan(snapshot, change, () -> System.nanoTime() - startNanos > TIMEOUT.toNanos());
    } catch (NoPlanException e) {
      return reportNoPlan(
          new GroupLabels(labels).applyTo(e.getMessage()), ExitCode.FAILURE.number());
    } catch (OutOfMemoryError _) {
      // The model is unreachable by now, and this JVM holds nothing else.
      return reportNoPlan("the cluster is too large to simulate", ExitCode.FAILURE.number());
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(PlanJson.formatPlan(plan, new GroupLabels(labels), problems, needsRestart));
    } else {
      ProblemDigest.of(problems).forEach(out::println);
      PlanView.lines(change, plan, new GroupLabels(labels), needsRestart, databases)
          .forEach(out::println);
    }
    out.flush();
    boolean unplaced = plan.groups().stream().anyMatch(it -> it.effect() == Plan.Effect.NOWHERE);
    return (unplaced ? ExitCode.DEGRADED : ExitCode.OK).number();
  }

  private int reportNoPlan(String reason, int code) {
    PrintWriter out = json ? spec.commandLine().getOut() : spec.commandLine().getErr();
    if (json) {
      out.println(PlanJson.formatNoPlan(reason, problems, needsRestart));
    } else {
      ProblemDigest.of(problems).forEach(out::println);
      needsRestart.forEach(it -> out.println("ha: " + it));
      out.println("ha: no plan: " + reason);
    }
    out.flush();
    return code;
  }
}
