package heartbeat4j.control.status;

import heartbeat4j.core.policy.Check;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The state of one local health check.
 *
 * @param good absent before the first answer
 * @param sinceMillis for so long it has been that
 * @param row so many answers in a row spoke against that; at {@code fall} or {@code rise} it
 *     changes
 * @param weight so many points worse is the node while it is bad; absent: it is unfit
 * @param groups that need it; empty: all
 * @param words the last answer, for people; may be empty
 * @param answeredMillis how long ago that was
 * @param nextMillis in that time it is looked at again; absent while that is under way, and where
 *     it is not known
 */
public record HealthCheckStatus(
        String name,
        Optional<Boolean> good,
        OptionalLong sinceMillis,
        int row,
        int fall,
        int rise,
        OptionalInt weight,
        List<String> groups,
        String words,
        OptionalLong answeredMillis,
        OptionalLong nextMillis) {
    public HealthCheckStatus {
        groups = List.copyOf(groups);
    }

    static HealthCheckStatus of(Status.CheckView view, OptionalLong nextMillis) {
        Check check = view.check();
        return new HealthCheckStatus(
                check.name().text(),
                view.good(),
                millis(view.since()),
                view.row(),
                check.fall(),
                check.rise(),
                check.weight(),
                check.groups().stream().map(GroupName::text).toList(),
                view.words(),
                millis(view.answered()),
                nextMillis);
    }

    private static OptionalLong millis(Optional<Duration> duration) {
        return duration.stream().mapToLong(it -> it.toMillis()).findFirst();
    }

    public boolean concerns(String group) {
        return groups.isEmpty() || groups.contains(group);
    }

    public boolean bad() {
        return good.equals(Optional.of(false));
    }

    /** In a word. */
    public String state() {
        return good.map(it -> it ? "good" : "bad").orElse("unknown");
    }

    /** The last answer, and how far it is from being believed. */
    public String answer() {
        String said = words.isEmpty() ? (answeredMillis.isEmpty() ? "none yet" : "-") : words;
        boolean turns = row > 0 && good.isPresent();
        return turns
                ? "%s (%s %d of %d times)"
                        .formatted(said, bad() ? "good" : "bad", row, bad() ? rise : fall)
                : said;
    }
}
