package heartbeat4j.balancer;

import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServerCheck;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A warning about the real servers whose last health check result is of one kind. */
final class CheckWarning {
  private final Predicate<CheckResult> applies;
  private final UnaryOperator<String> textForServers;
  private final Set<ServerCheck> checks = new LinkedHashSet<>();
  private volatile Optional<String> statusText = Optional.empty();

  CheckWarning(Predicate<CheckResult> applies, UnaryOperator<String> textForServers) {
    this.applies = applies;
    this.textForServers = textForServers;
  }

  /** Returns the line to log if the warning has not applied to this check's previous result. */
  Optional<String> recordResult(ServerCheck check, CheckResult result, ServerHealthTracker health) {
    if (!applies.test(result)) {
      checks.remove(check);
    } else if (checks.add(check)) {
      return describe(Set.of(check), health).map(it -> it + ": " + result.text());
    }
    return Optional.empty();
  }

  /** Also forgets the checks that a reload has removed. */
  void updateStatusText(ServerHealthTracker health) {
    checks.removeIf(check -> health.serversCheckedBy(Set.of(check)).isEmpty());
    statusText = describe(checks, health).map(it -> it + "; the log has the cause");
  }

  /** May be called on any thread. */
  Optional<String> statusText() {
    return statusText;
  }

  private Optional<String> describe(Set<ServerCheck> affected, ServerHealthTracker health) {
    List<Endpoint> servers = health.serversCheckedBy(affected);
    String more = servers.size() == 1 ? "" : " and " + (servers.size() - 1) + " more servers";
    return servers.stream().findFirst().map(it -> textForServers.apply(it + more));
  }
}
