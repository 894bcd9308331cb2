package heartbeat4j.daemon;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.protocol.model.resource.Group;
import java.util.List;
import java.util.Optional;

/**
 * Checks before a planned restart that the next daemon would start, and recognise what this one
 * leaves running.
 */
final class RestartPrecheck {
  private RestartPrecheck() {}

  /** Returns why the next daemon could not start on this host, even with valid files. */
  static Optional<String> hostRefusalReason(DaemonContext context) {
    RuntimePaths paths = context.options().paths();
    Configuration current = context.configuration();
    Configuration next =
        ConfigReader.read(paths.configuration(), Optional.empty())
                instanceof ConfigResult.Accepted accepted
            ? accepted.configuration()
            : current;
    return StartRequirements.unwritableReason(paths, next)
        .or(() -> StartRequirements.portUnavailableReason(current, next))
        .map(reason -> "heartbeat could not start again: " + reason);
  }

  /** Returns why resources must not be left running for the next daemon, if there is a reason. */
  static Optional<String> configRefusalReason(DaemonContext context) {
    return switch (ConfigReader.read(context.options().paths().configuration(), Optional.empty())) {
      case ConfigResult.Rejected(List<Problem> problems) ->
          Optional.of(
              "heartbeat could not start again: "
                  + problems.stream()
                      .filter(p -> p.severity() == Severity.ERROR)
                      .findFirst()
                      .map(Problem::toString)
                      .orElse("see ha check"));
      case ConfigResult.Accepted accepted ->
          findIncompatibleChange(context.configuration(), accepted.configuration());
    };
  }

  private static Optional<String> findIncompatibleChange(
      Configuration current, Configuration next) {
    if (!current.policy().nodes().equals(next.policy().nodes())) {
      return Optional.of(
          "the node list in ha.cf differs from that of the running"
              + " daemon; reload it first (ha reload)");
    }
    if (current.quorum().selfFence() != next.quorum().selfFence()) {
      return Optional.of("self_fence has changed in ha.cf; reload it first (ha reload)");
    }
    if (current.quorum().selfFence()
        && !current.daemon().watchdog().equals(next.daemon().watchdog())) {
      return Optional.of("the watchdog in ha.cf has changed; the armed one would expire");
    }
    return current.groups().stream()
        .filter(group -> !next.groups().contains(group))
        .map(Group::name)
        .findFirst()
        .map(group ->
            "group %s has changed in haresources;".formatted(group)
                + " reload it first (ha reload)");
  }
}
