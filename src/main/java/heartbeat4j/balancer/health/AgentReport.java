package heartbeat4j.balancer.health;

import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.RealServer;
import java.util.Optional;

/**
 * The state that a real server's agent has reported, in HAProxy's agent-check protocol. Each
 * keyword changes one property, which persists until another keyword changes it.
 *
 * @param percent of the configured weight
 * @param draining the server gets no new connections
 * @param down the server is out of service regardless of its health checks
 * @param lastResponse the agent's last response, for display
 */
public record AgentReport(int percent, boolean draining, boolean down, String lastResponse) {
  /** The state before the first report. */
  static final AgentReport NONE = new AgentReport(100, false, false, "");

  private static final int PERCENT_MAX = 1000;

  /**
   * Applies a response. An unreachable agent changes nothing: the health check detects failures.
   */
  AgentReport withResponse(CheckResult result) {
    if (!result.healthy()) {
      return new AgentReport(percent, draining, down, result.text());
    }
    AgentReport report = this;
    for (String keyword : result.text().replaceFirst("#.*", "").split("[\\s,]+")) {
      report = report.withKeyword(keyword);
    }
    return new AgentReport(report.percent, report.draining, report.down, result.text());
  }

  private AgentReport withKeyword(String keyword) {
    return switch (keyword) {
      case "ready" -> new AgentReport(percent, false, down, lastResponse);
      case "drain", "maint" -> new AgentReport(percent, true, down, lastResponse);
      case "up" -> new AgentReport(percent, draining, false, lastResponse);
      case "down", "fail", "failed", "stopped" ->
          new AgentReport(percent, draining, true, lastResponse);
      default ->
          keyword.matches("\\d{1,4}%")
              ? new AgentReport(
                  Math.min(Integer.parseInt(keyword.replace("%", "")), PERCENT_MAX),
                  draining,
                  down,
                  lastResponse)
              : this;
    };
  }

  /** Scales a weight, rounding up so that a small weight does not become 0. */
  int scaleWeight(int weight) {
    return draining ? 0 : Math.min((weight * percent + 99) / 100, RealServer.WEIGHT_MAX);
  }

  boolean hasSameEffect(AgentReport other) {
    return percent == other.percent && draining == other.draining && down == other.down;
  }

  /** The agent's last response, shown after the health check result. */
  public Optional<String> describe() {
    return lastResponse.isEmpty() ? Optional.empty() : Optional.of("agent: " + lastResponse);
  }
}
