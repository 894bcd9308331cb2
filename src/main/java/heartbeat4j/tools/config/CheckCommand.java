package heartbeat4j.tools.config;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.ProblemDigest;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.explain.ConfigSummary;
import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.Heartbeat3Notes;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.config.DirectorFiles;
import heartbeat4j.daemon.config.DirectorFiles.Verdict;
import heartbeat4j.daemon.config.ReadableConfig;
import heartbeat4j.daemon.config.WriteProbe;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.FreshInstallation;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ha check}: validates a node's configuration files and describes their meaning. */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    description = "Validate ha.cf, authkeys, haresources and ldirectord.cf, and summarise them.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:valid",
      "2:usage error",
      "4:this user may not read ha.cf or haresources",
      "5:invalid: heartbeat, a virtual IP or the load balancer would not start",
      "6:valid, but --strict was given and there are warnings"
    })
public final class CheckCommand implements Callable<Integer> {
  static final int NOT_PERMITTED = 4;
  static final int INVALID = 5;
  static final int WARNED = 6;

  /** A daemon validates unusable files again every 5 s; these polls cover that time. */
  private static final int REVALIDATION_POLLS = 14;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Configuration directory (default: $HA_DIR or /etc/ha.d).")
  private Optional<Path> folder = Optional.empty();

  @Option(names = "--strict", description = "Exit with 6 if there are warnings.")
  private boolean strict;

  @Option(
      names = "--node",
      paramLabel = "NAME",
      completionCandidates = CompletionPlaceholders.Nodes.class,
      description = "Validate as if running on this node.")
  private Optional<String> node = Optional.empty();

  @Option(
      names = {"-v", "--verbose"},
      description = "Also explain each setting and its effect.")
  private boolean verbose;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    Path directory = folder.orElseGet(CheckCommand::defaultDirectory);
    ReadableConfig files = ReadableConfig.read(directory, node);
    return files
        .result()
        .map(result -> printReport(directory, files, result))
        .orElseGet(() -> reportUnreadable(directory, files));
  }

  private int reportUnreadable(Path directory, ReadableConfig files) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      printJson(out, files, files.unreadableFileWarnings(), List.of());
    } else {
      out.println(directory + ": not checked: permission denied");
      files.unreadableFileWarnings().forEach(out::println);
    }
    out.flush();
    return NOT_PERMITTED;
  }

  private int printReport(Path directory, ReadableConfig files, ConfigResult result) {
    boolean live = folder.isEmpty() && node.isEmpty();
    Optional<StatusDocument> daemon = live ? queryStatus() : Optional.empty();
    boolean migrating = daemon.filter(CheckCommand::hasHeartbeat3Peer).isPresent();
    List<Problem> problems =
        new ArrayList<>(
            Heartbeat3Notes.mergeOrRemove(result.problemsOfAChange(), verbose || migrating));
    problems.addAll(files.unreadableFileWarnings());
    if (live && result instanceof ConfigResult.Accepted accepted) {
      unwritableDirectoryWarning(accepted).ifPresent(problems::add);
    }
    List<Verdict> balancers = DirectorFiles.validateAll(directory, result, live);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      printJson(out, files, problems, balancers);
    } else {
      String scope = files.unreadable().isEmpty() ? "" : " (only partly checked)";
      out.println(
          directory
              + ": "
              + formatVerdict(result, problems)
              + scope
              + ": "
              + formatCounts(problems));
      balancers.forEach(balancer -> out.println(formatVerdict(balancer, result)));
      List<Problem> all = new ArrayList<>(problems);
      balancers.forEach(balancer -> all.addAll(balancer.problems()));
      ProblemDigest.of(all).forEach(out::println);
      boolean valid = exitCode(problems, balancers) != INVALID;
      daemon.map(it -> valid ? awaitRevalidation(it) : it).stream()
          .flatMap(CheckCommand::runtimeProblems)
          .forEach(problem -> out.println("running now: " + problem));
      printSummary(out, result, files.keysKnown(), balancers);
      FreshInstallation.hint(directory)
          .filter(_ -> live && daemon.isEmpty())
          .ifPresent(it -> printParagraph(out, List.of(it)));
    }
    out.flush();
    return exitCode(problems, balancers);
  }

  /** A warning if the daemon could not write its state; the files stay valid. */
  private static Optional<Problem> unwritableDirectoryWarning(ConfigResult.Accepted files) {
    return WriteProbe.unwritableReason(RuntimePaths.of(System.getenv()), files.configuration())
        .map(reason -> "heartbeat would not start: " + reason)
        .map(text ->
            new Problem(Problem.Code.STATE_UNWRITABLE, "this host", 0, Severity.WARNING, text));
  }

  /** The status of the running daemon, if there is one. */
  private static Optional<StatusDocument> queryStatus() {
    Path socket = RuntimePaths.of(System.getenv()).controlSocket();
    return switch (ControlClient.send(socket, new ControlRequest.Status())) {
      case ControlResult.Answered(List<String> lines) ->
          StatusJson.read(String.join("", lines))
                  instanceof StatusJson.Read.Valid(StatusDocument document)
              ? Optional.of(document)
              : Optional.empty();
      case ControlResult.Unanswered _ -> Optional.empty();
    };
  }

  /** Gives the daemon time to notice a repair, so that it does not contradict the verdict. */
  private static StatusDocument awaitRevalidation(StatusDocument first) {
    StatusDocument status = first;
    for (int i = 0; i < REVALIDATION_POLLS && rejectsFiles(status); i++) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      status = queryStatus().orElse(status);
    }
    return status;
  }

  private static boolean rejectsFiles(StatusDocument document) {
    return document.helpers().stream().anyMatch(it -> it.state().is(HelperStatus.UNUSABLE));
  }

  private static boolean hasHeartbeat3Peer(StatusDocument document) {
    return document.nodes().stream()
        .flatMap(peer -> peer.version().stream())
        .anyMatch(Heartbeat3Notes::areRelevantTo);
  }

  /**
   * Problems that only the running daemon can report: it may lack a capability that this command
   * has, for example.
   */
  private static Stream<String> runtimeProblems(StatusDocument document) {
    return Stream.concat(
        document.condition().waits().stream(),
        document.helpers().stream()
            .filter(StatusDocument.Helper::needsAttention)
            .map(it -> it.name() + " is " + it.state() + ": " + it.reason()));
  }

  static Path defaultDirectory() {
    String configured = System.getenv("HA_DIR");
    return Path.of(configured == null || configured.isEmpty() ? "/etc/ha.d" : configured);
  }

  private void printSummary(
      PrintWriter out, ConfigResult result, boolean keysKnown, List<Verdict> balancers) {
    if (result instanceof ConfigResult.Accepted accepted) {
      printParagraph(out, ConfigSummary.of(accepted.configuration()));
      if (verbose) {
        AgentTimeouts agents =
            ConfigReader.agentChecks(folder.orElseGet(CheckCommand::defaultDirectory))
                .queryTimeouts(accepted.configuration().groups());
        printParagraph(
            out,
            keysKnown
                ? Explanation.of(accepted.configuration(), agents)
                : Explanation.withoutKeys(accepted.configuration(), agents));
      }
    }
    if (verbose) {
      balancers.stream()
          .filter(balancer -> !balancer.description().isEmpty())
          .forEach(balancer -> {
            printParagraph(out, List.of(balancer.file() + ":"));
            balancer.description().forEach(out::println);
          });
    }
  }

  private static void printParagraph(PrintWriter out, List<String> lines) {
    out.println();
    lines.forEach(out::println);
  }

  private static String formatVerdict(Verdict balancer, ConfigResult result) {
    // Only a missing or unreadable file is unusable without an error; see exitCode.
    String unusable =
        countBySeverity(balancer.problems(), Severity.ERROR) > 0
            ? "INVALID, the load balancer would not start"
            : balancer.unreadable() ? "not checked" : "missing";
    String verdict = balancer.valid() ? "valid" : unusable;
    // A rejected configuration has no groups, so whether one uses the file is unknown.
    boolean unused = !balancer.used() && result instanceof ConfigResult.Accepted;
    String use = unused ? " (haresources does not name it)" : "";
    return balancer.file() + ": " + verdict + ": " + formatCounts(balancer.problems()) + use;
  }

  private static String formatVerdict(ConfigResult result, List<Problem> problems) {
    return switch (result) {
      case ConfigResult.Accepted accepted when !accepted.hazards().isEmpty() ->
          "INVALID, ha apply would refuse it";
      case ConfigResult.Accepted _ ->
          countBySeverity(problems, Severity.ERROR) > 0
              ? "INVALID, a virtual IP would not start"
              : "valid";
      case ConfigResult.Rejected _ -> "INVALID, heartbeat would not start";
    };
  }

  private static String formatCounts(List<Problem> all) {
    List<Problem> problems = ProblemDigest.of(all);
    return formatCount(problems, Severity.ERROR)
        + ", "
        + formatCount(problems, Severity.WARNING)
        + ", "
        + formatCount(problems, Severity.NOTE);
  }

  private static String formatCount(List<Problem> problems, Severity severity) {
    long count = countBySeverity(problems, severity);
    return count + " " + severity.word() + (count == 1 ? "" : "s");
  }

  private static long countBySeverity(List<Problem> problems, Severity severity) {
    return problems.stream().filter(p -> p.severity() == severity).count();
  }

  private static void printJson(
      PrintWriter out, ReadableConfig files, List<Problem> problems, List<Verdict> balancers) {
    Map<String, Object> object = new LinkedHashMap<>();
    object.put(
        "valid", files.result().isPresent() && countBySeverity(problems, Severity.ERROR) == 0);
    object.put("problems", problems.stream().map(Problem::jsonValues).toList());
    if (!files.unreadable().isEmpty()) {
      object.put("unreadable", files.unreadable());
    }
    if (files.result().isPresent()
        && files.result().get() instanceof ConfigResult.Accepted accepted) {
      object.putAll(Explanation.jsonValues(accepted.configuration()));
    }
    if (!balancers.isEmpty()) {
      object.put("balancers", balancers.stream().map(CheckCommand::toJson).toList());
    }
    Gson gson = new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();
    out.println(gson.toJson(object));
  }

  private static Map<String, Object> toJson(Verdict balancer) {
    Map<String, Object> object = new LinkedHashMap<>();
    object.put("file", balancer.file().toString());
    object.put("used", balancer.used());
    object.put("valid", balancer.valid());
    object.put("problems", balancer.problems().stream().map(Problem::jsonValues).toList());
    object.put("meaning", balancer.description());
    return object;
  }

  /**
   * An unused load balancer file does not affect the exit code. A missing one is a warning, like a
   * missing script, because only its resource fails.
   */
  private int exitCode(List<Problem> problems, List<Verdict> balancers) {
    List<Verdict> used = balancers.stream().filter(Verdict::used).toList();
    boolean hasBalancerErrors =
        used.stream().anyMatch(b -> countBySeverity(b.problems(), Severity.ERROR) > 0);
    if (countBySeverity(problems, Severity.ERROR) > 0 || hasBalancerErrors) {
      return INVALID;
    }
    long warnings =
        countBySeverity(problems, Severity.WARNING)
            + used.stream().mapToLong(b -> countBySeverity(b.problems(), Severity.WARNING)).sum();
    return strict && warnings > 0 ? WARNED : 0;
  }
}
