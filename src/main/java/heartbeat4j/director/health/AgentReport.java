package heartbeat4j.director.health;

import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.RealServer;

import java.util.Optional;

/**
 * The state that a real server's agent has reported, in HAProxy's agent-check protocol. Each
 * keyword changes one property, which persists until another keyword changes it.
 *
 * @param percent of the configured weight
 * @param drains the server gets no new connections
 * @param down the server is out of service regardless of its health checks
 * @param last the agent's last response, for display
 */
public record AgentReport(int percent, boolean drains, boolean down, String last) {
    /** The state before the first report. */
    static final AgentReport NONE = new AgentReport(100, false, false, "");

    private static final int PERCENT_MAX = 1000;

    /**
     * Applies a response. An unreachable agent changes nothing: the health check detects failures.
     */
    AgentReport after(CheckResult answer) {
        if (!answer.good()) {
            return new AgentReport(percent, drains, down, answer.text());
        }
        AgentReport word = this;
        for (String one : answer.text().replaceFirst("#.*", "").split("[\\s,]+")) {
            word = word.with(one);
        }
        return new AgentReport(word.percent, word.drains, word.down, answer.text());
    }

    private AgentReport with(String word) {
        return switch (word) {
            case "ready" -> new AgentReport(percent, false, down, last);
            case "drain", "maint" -> new AgentReport(percent, true, down, last);
            case "up" -> new AgentReport(percent, drains, false, last);
            case "down", "fail", "failed", "stopped" ->
                    new AgentReport(percent, drains, true, last);
            default ->
                    word.matches("\\d{1,4}%")
                            ? new AgentReport(
                                    Math.min(Integer.parseInt(word.replace("%", "")), PERCENT_MAX),
                                    drains,
                                    down,
                                    last)
                            : this;
        };
    }

    /** Scales a weight, rounding up so that a small weight does not become 0. */
    int scale(int weight) {
        return drains ? 0 : Math.min((weight * percent + 99) / 100, RealServer.WEIGHT_MAX);
    }

    boolean sameEffect(AgentReport other) {
        return percent == other.percent && drains == other.drains && down == other.down;
    }

    /** The agent's last response, shown after the health check result. */
    public Optional<String> describe() {
        return last.isEmpty() ? Optional.empty() : Optional.of("agent: " + last);
    }
}
