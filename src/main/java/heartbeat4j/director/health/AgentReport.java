package heartbeat4j.director.health;

import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.RealServer;

import java.util.Optional;

/**
 * The state that a real server's agent has reported, in HAProxy's agent-check protocol. Each word
 * changes one thing, and stays until another one takes it back.
 *
 * @param percent of the weight in the file
 * @param drains it gets nothing new
 * @param down it is out, whatever its checks say
 * @param last answer, for operators
 */
public record AgentReport(int percent, boolean drains, boolean down, String last) {
    /** Nobody has said anything. */
    static final AgentReport NONE = new AgentReport(100, false, false, "");

    private static final int PERCENT_MAX = 1000;

    /**
     * An agent that does not answer changes nothing: whether the server works is seen by its check.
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

    /** Something is left of a small weight, unless nothing is wanted. */
    int of(int weight) {
        return drains ? 0 : Math.min((weight * percent + 99) / 100, RealServer.WEIGHT_MAX);
    }

    boolean sameEffect(AgentReport other) {
        return percent == other.percent && drains == other.drains && down == other.down;
    }

    /** Behind what is said of the server's check. */
    public Optional<String> inWords() {
        return last.isEmpty() ? Optional.empty() : Optional.of("agent: " + last);
    }
}
