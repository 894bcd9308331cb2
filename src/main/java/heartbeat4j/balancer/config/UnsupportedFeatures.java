package heartbeat4j.balancer.config;

import heartbeat4j.balancer.model.AlertSettings;
import heartbeat4j.balancer.model.DataPlaneKind;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.SqlDriver;
import heartbeat4j.balancer.model.TlsTrust;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** Reports directives that are unsupported, or that behave differently than in ldirectord. */
final class UnsupportedFeatures {
  /** Directives that configure only the ldirectord process. */
  private static final Map<String, String> NOT_NEEDED =
      Map.of(
          "fork", "fork has no effect: health checks always run in parallel",
          "logfile", "logfile has no effect: events go to the log set in ha.cf",
          "supervised", "supervised has no effect: heartbeat runs the load balancer");

  private final Problems problems;
  private final HostResolver host;
  private final DataPlaneChoice dataPlaneChoice;

  UnsupportedFeatures(HostResolver host, Problems.Mask mask) {
    this.problems = DirectorFileParser.newProblems(mask);
    this.host = host;
    this.dataPlaneChoice = new DataPlaneChoice(host, problems);
  }

  /**
   * Chooses the data plane and reports its limits.
   *
   * @param services by line
   */
  DataPlaneKind chooseDataPlane(Section globals, SortedMap<Integer, VirtualService> services) {
    DataPlaneKind plane = dataPlaneChoice.resolve(globals.get("dataplane"), services);
    DataPlaneLimits.report(plane, globals, services, host, problems);
    return plane;
  }

  Optional<String> fallbackNote() {
    return dataPlaneChoice.fallbackNote();
  }

  /** Checks the global directives and returns all problems of the file, in line order. */
  List<Problem> finishValidation(Section globals) {
    globals
        .get("execute")
        .ifPresent(file ->
            problems
                .at(file.line())
                .warn(
                    "execute: %s is not run; add it to haresources as a separate resource",
                    file.text()));
    for (var directive : NOT_NEEDED.entrySet()) {
      globals
          .get(directive.getKey())
          .ifPresent(it -> problems.at(it.line()).note("%s", directive.getValue()));
    }
    globals
        .get("readdquiescent")
        .filter(it -> !it.isYes())
        .ifPresent(it ->
            problems
                .at(it.line())
                .note(
                    "readdquiescent = no has no effect: a new"
                        + " server has weight 0 until its first"
                        + " successful health check"));
    globals.get("callback").ifPresent(it -> validateCommand(it.line(), "callback", it.text()));
    return problems.toSortedList();
  }

  /**
   * Checks a service, excluding its real servers.
   *
   * @param line where it begins
   */
  void validateService(int line, VirtualService service) {
    if (!service.alerts().to().isEmpty()
        && service.alerts().smtp().isEmpty()
        && !host.fileExists(AlertSettings.SENDMAIL.toString())) {
      problems
          .at(line)
          .warn(
              "emailalert: %s not found; install a mail server, or set smtp = HOST",
              AlertSettings.SENDMAIL);
    }
    if (service.monitorFile().isPresent()) {
      problems.at(line).warn("monitorfile is not written; see ha director");
    }
    service.fallbackCommand().ifPresent(it -> validateCommand(line, "fallbackcommand", it));
    service.quorumCommands().up().ifPresent(it -> validateCommand(line, "quorum_up", it));
    service.quorumCommands().down().ifPresent(it -> validateCommand(line, "quorum_down", it));
    service.notifyCommands().up().ifPresent(it -> validateCommand(line, "notify_up", it));
    service.notifyCommands().down().ifPresent(it -> validateCommand(line, "notify_down", it));
  }

  /** Checks that a program exists, but only if its path is absolute; the shell resolves others. */
  private void validateCommand(int line, String directive, String command) {
    String program = command.split("\\s+")[0];
    if (program.startsWith("/") && !host.fileExists(program)) {
      problems.at(line).warn("%s: %s not found", directive, program);
    }
  }

  void validateServer(int line, RealServer server) {
    validateHealthCheck(line, server.healthCheck());
  }

  /** The number of problems reported so far. */
  int problemCount() {
    return problems.count();
  }

  private void validateHealthCheck(int line, ServerCheck healthCheck) {
    if (healthCheck instanceof ServerCheck.Alternating alternating) {
      validateHealthCheck(line, alternating.negotiateCheck());
    } else if (healthCheck instanceof ServerCheck.Program program) {
      validateCommand(line, "checkcommand", program.command());
      if (program.perl() && !host.fileExists(ServerCheck.Program.PERL)) {
        problems
            .at(line)
            .error("external-perl needs %s: install the package perl", ServerCheck.Program.PERL);
      }
    } else if (healthCheck instanceof ServerCheck.Http httpCheck) {
      validateCaFile(line, httpCheck.trust());
    } else if (healthCheck instanceof ServerCheck.Exchange exchange) {
      validateCaFile(line, exchange.trust());
      SqlDriver.of(exchange.kind())
          .filter(driver -> !host.fileExists(driver.file()))
          .ifPresent(driver ->
              problems
                  .at(line)
                  .error(
                      "service = %s needs %s: %s",
                      exchange.kind().word(), driver.file(), driver.remedy()));
    }
  }

  private void validateCaFile(int line, TlsTrust trust) {
    trust
        .caFile()
        .filter(file -> !host.fileExists(file))
        .ifPresent(file -> problems.at(line).error("cafile: %s not found", file));
  }
}
