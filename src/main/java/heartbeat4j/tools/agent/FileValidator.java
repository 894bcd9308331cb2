package heartbeat4j.tools.agent;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.ProblemDigest;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.host.Prerequisites;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.config.StagedConfig;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.plan.PlanInput;
import heartbeat4j.protocol.model.policy.Policy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Collects what {@code ha check} and a reload would report about staged files. */
record FileValidator(Path directory, DaemonEndpoint daemon) {
  NodeFiles.Validation validate(UnaryOperator<Path> staged) {
    StagedConfig files = StagedConfig.read(directory, staged);
    List<String> errors = texts(files, it -> it.severity() == Severity.ERROR);
    List<String> warnings = texts(files, it -> it.severity() == Severity.WARNING);
    if (!errors.isEmpty()
        || !(files.result() instanceof ConfigResult.Accepted(Configuration changed, _, _, _))) {
      return new NodeFiles.Validation(
          errors,
          warnings,
          List.of(),
          List.of(),
          List.of(),
          Optional.empty(),
          false,
          false,
          List.of());
    }
    List<String> missing = findMissing(changed.policy(), files);
    Optional<PlanInput> running = queryDaemon();
    List<String> restarts =
        running.map(it -> it.startup().restartRequiredWarnings(changed)).orElse(List.of());
    running.ifPresent(input -> {
      Policy policy = input.snapshot().policy();
      ConfigReader.findReloadError(directory, files.result(), policy)
          .ifPresent(it -> errors.add(it.toString()));
      input.startup().reloadRefusal(changed, input.watchdogOpen()).ifPresent(errors::add);
      warnings.addAll(restarts);
      missing.removeAll(findMissing(policy, files));
    });
    return new NodeFiles.Validation(
        errors,
        warnings,
        missing,
        texts(files, it -> missing.contains(it.text())),
        changed.media().stream().flatMap(it -> NodeLink.of(it).stream()).toList(),
        Optional.of(changed.guarantee()),
        changed.nodes().size() > 2 && changed.quorum().required(),
        running.map(it -> hasLoaded(it, changed)).orElse(true),
        restarts);
  }

  private static List<String> texts(StagedConfig files, Predicate<Problem> filter) {
    return ProblemDigest.of(files.problems().stream().filter(filter).toList()).stream()
        .map(Problem::toString)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static List<String> findMissing(Policy policy, StagedConfig files) {
    return new ArrayList<>(Prerequisites.findMissing(policy, files.host(), _ -> false).keySet());
  }

  Optional<PlanInput> queryDaemon() {
    return daemon.send(new ControlRequest.Snapshot())
            instanceof ControlResult.Answered(List<String> lines)
        ? PlanInput.fromJson(String.join("", lines))
        : Optional.empty();
  }

  private static boolean hasLoaded(PlanInput daemon, Configuration files) {
    Policy policy = daemon.snapshot().policy();
    return daemon.startup().nodes().equals(files.nodes())
        && policy.timing().equals(files.timing())
        && policy.quorum().equals(files.quorum())
        && policy.links().equals(files.policy().links())
        && (!daemon.managesResources() || policy.groups().equals(files.policy().groups()));
  }
}
