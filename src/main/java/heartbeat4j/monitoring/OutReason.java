package heartbeat4j.monitoring;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says why a real server is out, in fixed phrases and status codes. The result of its health check
 * cannot be served as it is, because it can quote a login, a request or the server's response.
 */
final class OutReason {
    private static final String AGENT = "; agent: ";

    /** The first rule that matches the beginning of the result applies. */
    private static final List<Rule> RULES =
            List.of(
                    new Rule("connection refused", "connection refused"),
                    new Rule("Connection reset", "connection reset"),
                    new Rule("connection closed|the server closed", "connection closed"),
                    new Rule("no answer|(Read|Connect|Connection|killed:) timed out", "timeout"),
                    new Rule("no route|Network is unreachable", "no route to the server"),
                    new Rule("no ping reply", "no ping reply"),
                    new Rule("TLS (handshake failed|error)", "TLS error"),
                    new Rule("login as |Access-Reject", "login failed"),
                    new Rule("exit code ([1-9]\\d{0,2})\\b", "check command exited with $1"),
                    new Rule("\\d+ consecutive client connections", "client connections failed"),
                    new Rule("no match for|.* does not match \"", "unexpected response"),
                    new Rule(".*; agent: ([^#]*[ ,])?(down|fail|stopped)", "agent reports down"),
                    new Rule(".*, (\\d+) of (?!\\1 )\\d+ successes(;|$)", "recovering"),
                    new Rule("HTTP ([1345]\\d\\d)\\b", "HTTP $1"),
                    new Rule("health check disabled", "turned off in the configuration"));

    private record Rule(Pattern result, String phrase) {
        Rule(String result, String phrase) {
            this(Pattern.compile(result), phrase);
        }
    }

    private OutReason() {}

    static String of(String checkResult) {
        for (Rule rule : RULES) {
            Matcher matcher = rule.result().matcher(checkResult);
            if (matcher.lookingAt()) {
                StringBuilder phrase = new StringBuilder();
                matcher.appendReplacement(phrase, rule.phrase());
                return phrase.toString();
            }
        }
        // An agent's "down" persists while its later responses say something else.
        return checkResult.contains(AGENT)
                ? "health check failed or agent reported down"
                : "health check failed";
    }
}
